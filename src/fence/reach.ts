/** Keeps the export `mayReach` of each file apart, because the entries of a suite share one process. */
import { resolve } from 'node:path';
import { ANY_ENTRY, Permissions } from './permissions.js';
import { realPathOf } from './places.js';

/** What the code of some files may reach beside the nodes. The same files always have the same object. */
export type Reach = Permissions;

const byFile = new Map<string, Reach>();
const byFiles = new Map<string, Reach>();

/** It starts empty, and gets the entries of the file as they become known. */
export function reachOfFile(path: string): Reach {
  return byFile.getOrInsertComputed(keyOf(path), () => new Permissions());
}

/** The reach of a run that uses these files. A name that no loaded file has adds nothing. */
export function reachOfRun(paths: readonly string[] = [...byFile.keys()]): Reach {
  const keys = [...new Set(paths.map(keyOf))].filter((key) => byFile.has(key)).toSorted();
  const [only, second] = keys;
  if (only !== undefined && second === undefined) return reachOfFile(only);
  const reach = byFiles.getOrInsertComputed(keys.join('\0'), () => new Permissions());
  for (const key of keys) reach.add(reachOfFile(key).entries);
  return reach;
}

/** Whether it turns the fence off. */
export function isOpen(reach: Reach): boolean {
  return reach.entries.has(ANY_ENTRY);
}

function keyOf(path: string): string {
  return realPathOf(resolve(path));
}
