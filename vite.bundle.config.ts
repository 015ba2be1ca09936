import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig } from 'vite';

/**
 * Puts what was compiled into few files: the command starts in half the time of some three hundred modules, and so does
 * every node of the bundled service. One graph for all entries: the command and a plug-in that imports the package
 * share one copy of everything. Entries stand where their relative URLs look for them.
 */
const ENTRIES = {
  faultline: 'dist/app/cli/process.js',
  index: 'dist/src/index.js',
  checkers: 'dist/checkers/library.js',
  ...systemPrograms(),
  'docker-agent': 'dist/clusters/docker/agent/main.js',
  'docker-clocks': 'dist/clusters/docker/clocks/main.js',
  'ssh-host': 'dist/clusters/ssh/host/main.js',
  'run-worker': 'dist/app/search/run-worker.js',
  'search-worker': 'dist/checkers/linearizable/search-worker.js',
};

/**
 * What the bundled systems run on their nodes: `main` in a folder of theirs, whose name no other system may take.
 * Clusters find it by that name.
 */
function systemPrograms(): Readonly<Record<string, string>> {
  const programs = readdirSync('dist/systems', { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^[^/]+\/[^/]+\/main\.js$/.test(path),
  );
  const entries = programs.map(
    (path) => [path.split('/').slice(1).join('/').replace(/\.js$/, ''), `dist/systems/${path}`] as const,
  );
  const twice = entries.find(([name], i) => entries.findIndex(([other]) => other === name) < i);
  if (twice !== undefined)
    throw new Error(`${twice[1]}: another system has a program "${twice[0]}" too; rename the folder`);
  return Object.fromEntries(entries);
}

/** Packages that read files of their own, or are seldom needed. */
const EXTERNAL = ['d3-node', 'dockerode', 'execa', 'ssh2', 'tar-stream'];

export default defineConfig({
  logLevel: 'warn',
  build: {
    ssr: true,
    target: 'node20',
    outDir: 'dist/bundle',
    minify: false,
    sourcemap: true,
    rollupOptions: {
      input: Object.fromEntries(Object.entries(ENTRIES).filter(([, file]) => existsSync(file))),
      external: EXTERNAL,
      // None of our modules does anything when it is loaded, but for the entries: what an entry does not use is not
      // loaded with it.
      treeshake: { moduleSideEffects: (id) => !id.startsWith(join(import.meta.dirname, 'dist')) },
      // What checks plug-ins loads zod; who only wants the checkers does not.
      output: {
        entryFileNames: '[name].js',
        chunkFileNames: '[name]-[hash].js',
        codeSplitting: {
          groups: [
            {
              name: 'base',
              priority: 1,
              test: /\/dist\/src\/(errors|history\/(canonical|data|exact-number|json)|time\/(clock|within))\.js$/,
            },
            { name: 'plugin', test: /\/src\/plugin\/(define|define-system|define-client|command-client)\.js$/ },
          ],
        },
      },
    },
  },
  ssr: { noExternal: true, external: EXTERNAL },
});
