import { readExports, type ClientFile } from './exports.js';
import { importUserFile } from './import-file.js';
import { loadProgram } from './program/load.js';

let instances = 0;

/** The client as it was before its first call: a new process of a program, or a new instance of a module. */
export async function freshCopyOf({ path, program }: Pick<ClientFile, 'path' | 'program'>): Promise<ClientFile> {
  if (program !== undefined) return loadProgram(program.launch);
  return readExports(path, await importUserFile(path, 'client file', ++instances));
}
