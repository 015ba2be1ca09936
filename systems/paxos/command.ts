import { FaultlineError, type Node, type Run } from '../../src/internal.js';
import { addressText } from '../shared/flags.js';
import { serveCommand } from '../shared/service.js';
import { paxosOptions, type PaxosOptions } from './paxos-options.js';

/** The compiled server program. */
export const PROGRAM = new URL('./server/main.js', import.meta.url);

/** Starts the server, which reads its node ID from its data folder. */
export async function startNode(node: Node, run: Run): Promise<void> {
  await node.start({ argv: commandOf(node, run), logFile: 'paxos.log' });
}

function commandOf(node: Node, run: Run): [string, ...string[]] {
  const options = paxosOptions.parse(run.systemOptions);
  const { nodes } = run.cluster;
  const { q1, q2 } = quorumsOf(options, nodes.length);
  const others = nodes.filter((other) => other !== node);
  return [
    ...serveCommand(PROGRAM, node, run, options.bugs),
    // Only this bug needs --id, because it cannot rely on the ID on disk.
    ...(options.bugs.includes('wiped-disk-rejoins') ? ['--id', String(node.index + 1)] : []),
    ...['--places', others.map((other) => `${other.name}=${addressText(node.peer(other.name, 'peer'))}`).join(',')],
    ...['--peers', others.map((other) => `${other.index + 1}=${other.name}`).join(',')],
    ...['--voters', nodes.map((each) => each.index + 1).join(',')],
    ...['--q1', String(q1), '--q2', String(q2)],
    ...['--reads', options.reads === 'mixed' ? 'log' : options.reads],
    ...(options.stableLeader ? [] : ['--no-stable-leader']),
    ...['--lease-ms', String(options.leaseMs), '--clock-error', String(options.clockError)],
    ...['--heartbeat-ms', String(options.heartbeatMs), '--election-timeout-ms', String(options.electionTimeoutMs)],
    ...['--request-timeout-ms', String(options.requestTimeoutMs)],
    ...['--snapshot-every', String(options.snapshotEvery)],
    ...['--log-level', options.logLevel],
  ];
}

/**
 * Returns both quorum sizes. Throws a FaultlineError if the quorums might not intersect. The server rejects them too,
 * but this message names the options as the user typed them.
 */
export function quorumsOf(
  { quorums, q1: explicitQ1, q2: explicitQ2 }: Pick<PaxosOptions, 'quorums' | 'q1' | 'q2'>,
  nodes: number,
): { readonly q1: number; readonly q2: number } {
  const majority = Math.floor(nodes / 2) + 1;
  const flexible = quorums === 'flexible';
  const q1 = explicitQ1 ?? (flexible ? Math.max(1, nodes - 1) : majority);
  const q2 = explicitQ2 ?? (flexible ? Math.min(2, nodes) : majority);
  if (q1 <= nodes && q2 <= nodes && q1 + q2 > nodes) return { q1, q2 };
  throw new FaultlineError(
    'bad-option',
    `-o q1=${q1}, q2=${q2} is invalid for ${nodes} nodes: each must be at most ${nodes}, and q1 + ` +
      `q2 must exceed ${nodes}, or two leaders could choose different values`,
    {
      kind: 'usage',
      hint:
        `Try -o quorums=flexible, or -o q1=${Math.max(majority, nodes - 1)} -o ` +
        `q2=${Math.max(2, nodes - Math.max(majority, nodes - 1) + 1)}.`,
    },
  );
}
