import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { noteClientFile } from '../../../src/fence/callers.js';
import { allowExport, loadFenced } from '../../../runner/shared/fence/client-code.js';
import { readExports, type ClientFile } from '../exports.js';
import { isOperation, type Exports } from '../members.js';
import { mistake } from '../mistake.js';
import { NODE_FIELDS, TRAIT_FIELDS } from '../traits.js';
import type { Launch } from './launch.js';
import { Program } from './program.js';
import type { Description } from './protocol.js';
import { standInsFor } from './stand-ins.js';

/** A start that takes longer is announced. */
const PATIENCE_MS = 10_000;

/** Like a module, a program is asked for its exports only once. */
const descriptions = new Map<string, Promise<Description>>();

/** Makes a client file of a program. Each result has a process of its own. Throws a usage error. */
export async function loadProgram(launch: Launch): Promise<ClientFile> {
  const file = resolve(launch.path);
  const description = descriptions.get(file) ?? describe(launch);
  descriptions.set(file, description);
  const program = new Program(launch);
  const exports = standInsFor(program, await description);
  refuseMethods(exports);
  return { ...readExports(launch.path, exports), program };
}

/** Those methods of a system must answer at once, or get objects that cannot be sent to a program. */
function refuseMethods(exports: Exports): void {
  const isMethod = (name: string): boolean => typeof exports[name] === 'function' && !isOperation(name);
  const name = [...TRAIT_FIELDS, ...NODE_FIELDS].find((key) => isMethod(key) && !['start', 'install'].includes(key));
  if (name === undefined) return;
  throw mistake(`a program cannot have a function named ${name}`, 'Rename it, or write the client in JavaScript.');
}

async function describe(launch: Launch): Promise<Description> {
  const announce = (): void => void process.stderr.write(`Waiting for: ${launch.shown}\n`);
  using _slow = setTimeout(announce, PATIENCE_MS);
  const ask = (): Promise<Description> => new Program(launch).describe();
  if (launch.isInside) return await ask();
  noteClientFile(launch.path);
  const file = readFileSync(launch.path);
  const isSource = !file.includes(0);
  const description = await loadFenced(launch.path, isSource ? file.toString() : '', ask);
  allowExport(launch.path, description.settings['mayReach']);
  return description;
}
