import type { NodeStatus } from '../../../src/internal.js';
import type { Hello } from '../connections.js';

/** An election ID has four fixed bytes, followed by the term. */
const ELECTION_ID = /^7fffffff([\da-f]{16})$/;

/** A member reports the group of its replica set, and a router nothing. Only a primary shows its term. */
export function statusFrom(node: string, hello: Hello, keys: number | undefined): NodeStatus {
  if (hello.setName === undefined) return {};
  const term = hello.ismaster ? ELECTION_ID.exec(hello.electionId)?.[1] : undefined;
  const view = {
    role: roleOf(hello),
    ...(hello.ismaster && { leader: node }),
    ...(term !== undefined && { term: BigInt(`0x${term}`).toString() }),
    ...(keys !== undefined && { gauges: { keys } }),
  };
  return { groups: { [hello.setName]: view } };
}

function roleOf({ ismaster, secondary, arbiterOnly }: Hello): string {
  if (ismaster) return 'primary';
  if (secondary) return 'secondary';
  return arbiterOnly ? 'arbiter' : 'recovering';
}
