import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'vite';

/** Compiles a program in this folder into one file that Node can run. */
export async function bundleProgram(name: string, to: string): Promise<void> {
  await build({
    configFile: false,
    logLevel: 'silent',
    ssr: { noExternal: true },
    build: {
      ssr: fileURLToPath(new URL(name, import.meta.url)),
      outDir: dirname(to),
      emptyOutDir: false,
      target: 'node26',
      rollupOptions: { output: { entryFileNames: basename(to) } },
    },
  });
}
