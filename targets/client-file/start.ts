/** The exports with which a client file starts its own nodes. They mean what they mean in `defineSystem`. */
import { basename, extname } from 'node:path';
import { defineSystem, type SystemDraft } from '../../src/plugin/define-system.js';
import type { CommandLine } from '../../src/plugin/system-fields/nodes.js';
import type { DeployedSystem } from '../../src/plugin/known-database.js';
import type { System } from '../../src/plugin/system.js';
import { isOperation, type Exports, type UserFunction } from './members.js';
import { mistake, show } from './mistake.js';
import { NODE_FIELDS } from './traits.js';

/** A file's own nodes. `ownSystem` validates the draft. */
export interface OwnNodes {
  /** The export `name`, or else the name of the file. */
  readonly name: string;
  readonly draft: Exports;
}

const MAX_NAME_LENGTH = 40;

/**
 * Separates the exports about the file's own nodes from the others. Without `start`, there are none. Throws a usage
 * error if `start` or `name` has the wrong shape.
 */
export function splitOwnNodes(path: string, exports: Exports): { own: OwnNodes | undefined; others: Exports } {
  const { start, name, nodes } = exports;
  if (start === undefined || isOperation('start')) return { own: undefined, others: exports };
  if (typeof start !== 'function')
    throw mistake(`start is ${show(start)}, not a function`, 'Write it as start(node), which returns a command line.');
  if (name !== undefined && typeof name !== 'string' && !isOperation('name'))
    throw mistake(`name cannot be ${show(name)}`, "Write it like this: export const name = 'mydb';");
  // A list of nodes names the services of a compose project.
  const names = NODE_FIELDS.filter((key) => !isOperation(key) && (key !== 'nodes' || typeof nodes === 'number'));
  const draft = Object.fromEntries(Object.entries(exports).filter(([key]) => names.includes(key)));
  const others = Object.fromEntries(Object.entries(exports).filter(([key]) => !(key in draft)));
  return { own: { name: systemName(typeof name === 'string' ? name : basename(path, extname(path))), draft }, others };
}

function systemName(words: string): string {
  const plain = words.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return plain.replace(/^[^a-z]+/, '').slice(0, MAX_NAME_LENGTH) || 'client';
}

/** The system of a file that starts its own nodes. Throws a usage error if an export is invalid. */
export function ownSystem(name: string, { draft }: OwnNodes, file: DeployedSystem): System {
  const start: SystemDraft['start'] = async (node, run) =>
    commandLineOf(await (draft['start'] as UserFunction)(node, run));
  return defineSystem({ nodes: 1, ...draft, name, workloads: file.workloads, client: file.client, start });
}

function commandLineOf(result: unknown): CommandLine | undefined {
  // It may have called `node.start`.
  if (result === undefined) return undefined;
  const isWord = (word: unknown): boolean => typeof word === 'string' || typeof word === 'number';
  if (Array.isArray(result) && result.length > 0 && result.every(isWord))
    return result.map(String) as unknown as CommandLine;
  throw mistake(
    `start returned ${show(result)} instead of a command line`,
    "Return the program and its arguments, as in ['mydb', '--port', node.listen('client').port]. " +
      'To test nodes that something else starts, add --compose FILE or --at host:port.',
  );
}
