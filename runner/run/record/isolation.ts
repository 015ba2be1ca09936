import type { Node } from '../../../src/control/cluster.js';
import { EXIT, FaultlineError } from '../../../src/errors.js';
import { opErrorOf } from '../../../src/plugin/client-errors.js';
import type { Run } from '../../../src/plugin/system.js';
import { hasLocalProcesses } from '../../registry/cluster-facts.js';
import { systemNeeds } from '../../shared/system-needs.js';

/* Explains the failures that an adapter meets only when its nodes run in network namespaces. */

export const ONLY_LOOPBACK = 'it listens only on 127.0.0.1';

const LOOPBACK =
  'Each node has its own 127.0.0.1, which reaches neither another node nor a server on this machine. Take hosts from ' +
  'node.listen, node.endpoint and node.peer.';
const OFFLINE = 'Nodes and clients run in network namespaces, without internet or DNS. Download files before the run.';
const SAME_PORTS = 'All nodes use the same port numbers, so a port does not identify a node or its files.';
const ANY =
  'Nodes and clients run in network namespaces: 127.0.0.1 does not connect them, all nodes use the same port ' +
  'numbers, and the internet, DNS and servers on this machine are out of reach.';

const SYMPTOMS = [
  [/ENOTFOUND|EAI_AGAIN|ENETUNREACH|network is unreachable|resolve host|name resolution|unknown ?host/i, OFFLINE],
  [/^(?=.*(refused|(failed to|not|n't) connect)).*(127\.0\.0\.1|localhost)/im, LOOPBACK],
  [/EEXIST|EADDRINUSE|already (exists|in use)/i, SAME_PORTS],
] as const;

/** Namespaces share this machine's files, so they cannot be why a program lacks one of its libraries. */
const MISSING_LIBRARY = /Cannot find (module|package)|No module named|error while loading shared libraries/;

/** A program that exits with a message has said why, so guesses would only mislead. */
const LAST_WORDS = /Last output:\s+\S/;

/** Names the likely cause of an error in namespaces, or all possible causes if its text gives no clue. */
export function isolationCause(text: string): string {
  return shownCause(text) ?? ANY;
}

function shownCause(text: string): string | undefined {
  if (text.includes(ONLY_LOOPBACK)) return LOOPBACK;
  return SYMPTOMS.find(([symptom]) => symptom.test(text))?.[1];
}

/** Adds the cause to a hint, if the run is in namespaces. */
export function isolationHint(run: Run, text: string, hint: string): string {
  if (!isIsolated(run) || MISSING_LIBRARY.test(text)) return hint;
  if (LAST_WORDS.test(text) && shownCause(text) === undefined) return hint;
  const needsPackets = systemNeeds(run.system).includes('addresses') || run.cluster.nodes[0]?.disk.cache !== undefined;
  const way = needsPackets ? '' : " To use this machine's network, add --links relays.";
  return `${hint} ${isolationCause(text)}${way}`.trim();
}

/** Adds the cause to the hint of an error, if the run is in namespaces. */
export function explained(error: unknown, run: Run): unknown {
  if (!isIsolated(run) || !(error instanceof FaultlineError) || ['not-installed', 'bad-option'].includes(error.code))
    return error;
  return new FaultlineError(error.code, error.message, {
    cause: error.cause,
    kind: error.exitCode === EXIT.usage ? 'usage' : 'crash',
    hint: isolationHint(run, `${opErrorOf(error.cause).message}\n${error.message}`, error.hint ?? ''),
  });
}

/** Whether a node in namespaces has bound a port to 127.0.0.1, where clients cannot reach it. */
export async function listensOnLoopback(node: Node, port: number, run: Run): Promise<boolean> {
  if (!isIsolated(run)) return false;
  const sockets = await node.exec(['cat', '/proc/net/tcp', '/proc/net/tcp6']).catch(() => undefined);
  // The columns are the local address, the remote address and the state, in hexadecimal. 0A is LISTEN.
  return new RegExp(`0100007F:0*${port.toString(16)} 0+:0+ 0A `, 'i').test(sockets?.stdout ?? '');
}

function isIsolated({ cluster }: Run): boolean {
  return hasLocalProcesses(cluster.provider) && cluster.supports('addresses');
}
