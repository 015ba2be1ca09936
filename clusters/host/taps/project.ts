/** What the files around a command tell about it. */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { simpleCommandsIn } from '../../../src/internal.js';
import { textOf } from '../../docker/compose/read/env-file.js';

/** Deep enough for the packages of a workspace, such as apps/api. */
const DEPTH = 2;
const FOREIGN_FOLDER = /^(\.|node_modules$|vendor$|venv$)/;
const ENV_FILE = /^\.env(\.|$)|\.env$/;
const TEMPLATE = /example|sample|template|\.dist$/;

/** The folder in which the line's last command runs. */
export function lastFolderOf(line: string, folder: string): string {
  const steps = simpleCommandsIn(line).filter(([program]) => program?.text === 'cd');
  return resolve(folder, ...steps.map(([, target]) => target?.text ?? '.'));
}

/** The line, and the scripts of package.json that it may run. */
export function withScripts(line: string, folder: string): readonly string[] {
  const scripts = scriptsIn(lastFolderOf(line, folder));
  const lines = new Set([line]);
  for (const one of lines) {
    const names = wordsOf(one).flatMap((word) => [`pre${word}`, word]);
    for (const script of names.flatMap((name) => scripts.get(name) ?? [])) lines.add(script);
  }
  return [...lines];
}

export function wordsOf(line: string): readonly string[] {
  return simpleCommandsIn(line).flatMap((words) => words.map(({ text }) => text));
}

function scriptsIn(folder: string): ReadonlyMap<string, string> {
  try {
    const { scripts = {} } = JSON.parse(textOf(join(folder, 'package.json'))) as { scripts?: object };
    return new Map(Object.entries(scripts).map(([name, script]) => [name, String(script)]));
  } catch {
    return new Map();
  }
}

/** The paths of the files with variables in a folder and just below it, except for templates. */
export function envFilesIn(folder: string, depth = DEPTH): readonly string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return depth > 0 && !FOREIGN_FOLDER.test(entry.name) ? envFilesIn(path, depth - 1) : [];
    return ENV_FILE.test(entry.name) && !TEMPLATE.test(entry.name) ? [path] : [];
  });
}

function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
