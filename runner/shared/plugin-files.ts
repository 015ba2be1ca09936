import { realpathSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { portablePath } from './paths.js';
import { shellWord } from './text.js';

/** The file of each loaded plug-in, by the name the user gave. Kept apart from the registry, which is slow to load. */
const files = new Map<string, string>();

/** Remembers a loaded plug-in so that messages can name it. */
export function notePluginFile(name: string, path: string): void {
  files.set(name, realpathSync(path));
}

export function pluginFiles(): readonly string[] {
  return [...files.values()];
}

/** The `--plugin` flags that a suggested command needs, each with a leading space. */
export function pluginFlags(names: readonly string[] = [...files.keys()]): string {
  return names.map((name) => ` --plugin ${shellWord(portablePath(name))}`).join('');
}

/** A sentence that attributes an unexpected error to a plug-in or to faultline, based on its stack trace. */
export function errorOrigin(error: unknown): string {
  if (files.size === 0) return 'This looks like a bug in faultline.';
  const frames = error instanceof Error ? (error.stack?.match(/^\s+at .*/gm) ?? []) : [];
  for (const frame of frames)
    for (const [name, path] of files)
      if (frame.includes(`${path}:`) || frame.includes(`${pathToFileURL(path).href}:`))
        return `This error comes from the plug-in ${name}.`;
  // A plug-in can also fail in a module that it imports, or throw a value that has no stack trace.
  return `This error may come from a plug-in (${[...files.keys()].join(', ')}) or from faultline.`;
}
