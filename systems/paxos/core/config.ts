import { MAX_NODES } from './membership.js';
import { CORE_BUGS } from './rules/catalogue.js';
import type { CoreConfig } from './types.js';

const KNOWN_BUGS: ReadonlySet<string> = new Set(CORE_BUGS.map(({ name }) => name));

/** Returns a sentence that explains what is wrong with the configuration, or undefined if it is valid. */
export function configProblem(config: CoreConfig): string | undefined {
  return (
    nodesProblem(config) ??
    quorumProblem(config) ??
    timingProblem(config) ??
    limitsProblem(config) ??
    bugsProblem(config)
  );
}

function nodesProblem({ self, nodes }: CoreConfig): string | undefined {
  const n = nodes.length;
  if (n === 0 || n > MAX_NODES) return `a cluster must have 1 to ${MAX_NODES} nodes, not ${n}`;
  if (!nodes.every(isNodeId)) return 'node IDs must be positive integers';
  if (new Set(nodes).size !== n) return 'a node is listed twice';
  if (!isNodeId(self)) return 'node IDs must be positive integers';
  if (!nodes.includes(self) && self < Math.max(...nodes)) {
    return (
      `node ${self} is not among the nodes ${nodes.join(', ')}; a node that ` +
      'joins later must have a higher ID than all of them'
    );
  }
  return undefined;
}

function isNodeId(id: number): boolean {
  return Number.isSafeInteger(id) && id >= 1;
}

function quorumProblem({ nodes, q1, q2 }: CoreConfig): string | undefined {
  const n = nodes.length;
  const fits = (size: number): boolean => Number.isInteger(size) && size >= 1 && size <= n;
  if (!fits(q1)) return `q1 is ${q1}; it must be from 1 to ${n}`;
  if (!fits(q2)) return `q2 is ${q2}; it must be from 1 to ${n}`;
  if (q1 + q2 <= n) {
    return (
      `q1 + q2 is ${q1 + q2}; it must be more than ${n}, or two leaders could choose different ` +
      'values: raise q1 or q2'
    );
  }
  return undefined;
}

/** The comparisons here and below are negated, so that they also reject NaN. */
function timingProblem({ heartbeatMs, electionTimeoutMs, leaseMs, clockErrorRate }: CoreConfig): string | undefined {
  if (!(heartbeatMs > 0)) return 'heartbeatMs must be positive';
  if (!(electionTimeoutMs >= 2 * heartbeatMs)) {
    return (
      'electionTimeoutMs must be at least twice heartbeatMs (ten times is usual), ' +
      'or every late heartbeat starts an election'
    );
  }
  if (!(leaseMs >= 0)) return 'leaseMs must not be negative; use 0 to disable leases';
  if (!(clockErrorRate >= 0 && clockErrorRate < 0.5)) return 'clockErrorRate must be at least 0 and less than 0.5';
  return undefined;
}

function limitsProblem({ snapshotEvery, requestTimeoutMs, maxInFlight, maxPipeline }: CoreConfig): string | undefined {
  if (!(Number.isInteger(snapshotEvery) && snapshotEvery >= 0))
    return 'snapshotEvery must be a whole number of slots; use 0 to disable snapshots';
  if (!(requestTimeoutMs > 0)) return 'requestTimeoutMs must be positive';
  if (!(maxInFlight >= 1 && maxPipeline >= 1)) return 'maxInFlight and maxPipeline must be at least 1';
  return undefined;
}

function bugsProblem({ bugs }: CoreConfig): string | undefined {
  const unknown = [...bugs].filter((name) => !KNOWN_BUGS.has(name));
  if (unknown.length === 0) return undefined;
  return `unknown bug ${unknown.join(', ')}; choose from ${[...KNOWN_BUGS].join(', ')}`;
}
