import { existsSync } from 'node:fs';
import { dirname, extname, isAbsolute, relative, resolve } from 'node:path';
import { list, usageError } from '../../../src/options/option-spec.js';
import type { Suite } from '../../../src/options/suite-schema.js';
import { loadPlugin } from '../../../runner/registry/load.js';
import { pluginsInUse, usePlugins } from '../../../runner/registry/registered.js';
import { mistakeOf } from './draft.js';
import { mistaken, place, type Mistake } from './mistakes.js';
import type { SuiteSource } from './read-file.js';

/** Loads the plug-ins of a suite. Throws FaultlineError (usage). */
export async function useSuitePlugins(source: SuiteSource, suite: Suite): Promise<void> {
  const settings = [
    { path: ['defaults'], plugin: suite.defaults?.plugin },
    ...suite.entries.map(({ plugin }, index) => ({ path: ['entries', index], plugin })),
  ];
  const mistakes: Mistake[] = [];
  for (const { path, plugin = [] } of settings) {
    for (const name of [plugin].flat().flatMap(list)) {
      try {
        const located = locate(name, source.file);
        if (!pluginsInUse().some((other) => resolve(other) === resolve(located))) await usePlugins([located]);
      } catch (error) {
        const { message, hint } = mistakeOf(error);
        mistakes.push({ message: `${place(source, [...path, 'plugin'])}: ${message.replace(/^--plugin /, '')}`, hint });
      }
    }
  }
  if (mistakes.length > 0) throw mistaken(source.file, mistakes);
}

/** The names of the systems that a plug-in exports. Does not register them. */
export async function systemsIn(plugin: string): Promise<readonly string[]> {
  return (await loadPlugin(plugin)).flatMap(({ kind, thing }) => (kind === 'system' ? thing.name : []));
}

/** Makes a path relative to the working directory, so that printed commands work in any checkout. */
function locate(name: string, suiteFile: string): string {
  if (isAbsolute(name)) return name;
  const path = relative('.', resolve(dirname(suiteFile), name));
  if (extname(name) === '') return name.startsWith('.') ? `./${path}` : name;
  if (existsSync(path)) return path;
  if (name.startsWith('.') || existsSync(name))
    throw usageError(`there is no file ${path}`, 'The path of a plug-in is relative to the suite file.');
  return name;
}
