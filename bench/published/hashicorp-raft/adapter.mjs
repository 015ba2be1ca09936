// This adapter tests a map that hashicorp/raft replicates on three nodes. Run `./build VERSION` first.
import { fileURLToPath } from 'node:url';
import { failed } from 'faultline';

const SERVER = fileURLToPath(new URL('server', import.meta.url));
const REFUSED = 421;
const STATUS_MS = 500;

export const name = 'hashicorp-raft';
export const nodes = 3;
export const ports = ['client', 'peer'];
// The cluster's configuration holds the addresses, so the nodes tell them to each other.
export const needs = ['addresses'];
export const oneLeaderPerTerm = true;
// The log store and the snapshot store both sync what they write.
export const survivesPower = true;
// This is the server's SnapshotThreshold.
export const compactsAfter = 100;
// Neither Raft nor BoltDB claims to detect damage to the log, or the loss of it.
export const unbearable = {
  'disk/bit-flip': 'the log has no checksums',
  'disk/truncate': 'the log has no checksums',
  'disk/lost-directory': 'a voter must keep its log and its vote',
};

const address = ({ host, port }) => `${host}:${port}`;

export function start(node, run) {
  const cluster = run.cluster.nodes.map((other) => `${other.name}=${address(node.peer(other.name, 'peer'))}`);
  return [
    SERVER,
    `--id=${node.name}`,
    `--data=${node.dataDir}`,
    `--listen=${address(node.listen('client'))}`,
    `--listen-peers=${address(node.listen('peer'))}`,
    `--advertise=${address(node.peer(node.name, 'peer'))}`,
    `--cluster=${cluster.join(',')}`,
    `--marker=${node.logDir}/${node.name}.started`,
  ];
}

async function ask(node, method, path, signal, body) {
  const response = await fetch(`http://${address(node)}/${path}`, { method, signal, body });
  if (response.ok) return response.json();
  const message = (await response.text()).trim();
  if (response.status === REFUSED) throw failed(message);
  throw new Error(message);
}

const apply = (db, command, signal) => ask(db, 'POST', 'apply', signal, JSON.stringify(command));

export const read = (db, key, signal) => apply(db, { op: 'read', key }, signal);
export const write = (db, key, value, signal) => apply(db, { op: 'write', key, value }, signal);
export const cas = (db, key, from, to, signal) => apply(db, { op: 'cas', key, from, value: to }, signal);
export const deleteKey = (db, key, signal) => apply(db, { op: 'delete', key }, signal);
export const readReplica = (db, key, signal) => ask(db, 'GET', `replica/${encodeURIComponent(key)}`, signal);

export async function status(node, signal) {
  const { role, term, commit } = await ask(node, 'GET', 'status', signal);
  return { role, term, gauges: { commit } };
}

// Only the leader takes commands. A former leader may not know that it was replaced, so the highest term wins.
export async function primary(all) {
  const signal = AbortSignal.timeout(STATUS_MS);
  const answers = await Promise.allSettled(all.map(async (node) => ({ node, ...(await status(node, signal)) })));
  const leaders = answers.map(({ value }) => value).filter((view) => view?.role === 'leader');
  if (leaders.length === 0) throw new Error('no node leads');
  return leaders.toSorted((a, b) => b.term - a.term)[0].node;
}

export const ready = primary;
export const compact = (node, signal) => ask(node, 'POST', 'snapshot', signal);
export const transfer = (leader, to, signal) => ask(leader, 'POST', `transfer/${to.name}`, signal);

export const members = {
  remove: (node, via, signal) => ask(via, 'DELETE', `members/${node.name}`, signal),
  add: (node, via, signal) => ask(via, 'PUT', `members/${node.name}`, signal),
  list: (via, signal) => ask(via, 'GET', 'members', signal),
};
