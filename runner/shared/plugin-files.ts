import { realpathSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { portablePath } from './paths.js';
import { shellWord } from './text.js';

/** The file of each loaded plug-in, by the name the user gave. Kept apart from the registry, which is slow to load. */
const files = new Map<string, string>();
const models = new Map<string, string>();

/** Remembers a loaded plug-in so that messages can name it. */
export function notePluginFile(name: string, path: string): void {
  files.set(name, realpathSync(path));
}

/** The same for the module of a model, which commands do not pass on as a plug-in. */
export function noteModelFile(name: string): void {
  models.set(name, realpathSync(name));
}

export function pluginFiles(names: readonly string[] = [...files.keys()]): readonly string[] {
  return names.flatMap((name) => files.get(name) ?? []);
}

/** The `--plugin` flags that a suggested command needs, each with a leading space. */
export function pluginFlags(names: readonly string[] = [...files.keys()]): string {
  return names.map((name) => ` --plugin ${shellWord(portablePath(name))}`).join('');
}

/** A sentence that attributes an unexpected error to a model, a plug-in or faultline, based on its stack trace. */
export function errorOrigin(error: unknown): string {
  const frames = error instanceof Error ? (error.stack?.match(/^\s+at .*/gm) ?? []) : [];
  for (const frame of frames) {
    const [model, line] = placeIn(frame, models) ?? [];
    if (model !== undefined) return `This error comes from the model, at ${model}:${line}.`;
    const [plugin] = placeIn(frame, files) ?? [];
    if (plugin !== undefined) return `This error comes from the plug-in ${plugin}.`;
  }
  if (models.size > 0) return 'This error may come from a module that the model imports, or from faultline.';
  if (files.size === 0) return 'This looks like a bug in faultline.';
  // A plug-in can also fail in a module that it imports, or throw a value that has no stack trace.
  return `This error may come from a plug-in (${[...files.keys()].join(', ')}) or from faultline.`;
}

/** The name of the file that a frame of a stack trace is in, and its line. */
function placeIn(frame: string, paths: ReadonlyMap<string, string>): readonly [string, string] | undefined {
  const [, location = '', line = ''] = /(.*?)(?:\?\w*)?:(\d+):\d+\)?$/.exec(frame) ?? [];
  for (const [name, path] of paths)
    if (location.endsWith(path) || location.endsWith(pathToFileURL(path).href)) return [name, line];
  return undefined;
}
