import type { Node } from '../../src/control/cluster.js';
import { redactor } from '../registry/built-ins.js';

/** Returns a function that hides the passwords from the nodes' environments and command lines, and from our own. */
export function secretHider(nodes: readonly Node[]): (text: string) => string {
  const programs = [{ env: process.env, argv: [] }, ...nodes.flatMap(({ instance }) => instance ?? [])];
  return redactor(programs.map(({ env, argv }) => ({ env, commands: [argv] })));
}
