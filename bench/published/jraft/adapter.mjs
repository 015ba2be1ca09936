// This file tests a key-value map on SOFAJRaft. Run `./build VERSION` first.
import { fileURLToPath } from 'node:url';
import { failed } from 'faultline';

const TARGET = fileURLToPath(new URL('target', import.meta.url));
const ROLES = { STATE_LEADER: 'leader', STATE_CANDIDATE: 'candidate', STATE_FOLLOWER: 'follower' };

export const name = 'jraft';
export const nodes = 3;
export const ports = ['client', 'peer'];
// A member's address is its identity in JRaft, and the nodes tell each other these addresses.
export const needs = ['addresses'];
// Writes go through the log, and reads at any node use ReadIndex in its default, safe mode.
export const promise = 'linearizable';
export const oneLeaderPerTerm = true;
// JRaft syncs its log and its metadata by default, and the server syncs its snapshot file.
export const survivesPower = true;
export const valueBytes = 1_000_000;
// Several JVMs that start at once are slow on a small machine.
export const startMs = 45_000;
export const recoveryMs = 30_000;

/** Maps the name of each node to its identity in JRaft. */
const peerIds = new Map();

const address = ({ host, port }) => `${host}:${port}`;

export function start(node, run) {
  for (const { name } of run.cluster.nodes) {
    peerIds.set(name, address(node.peer(name, 'peer')));
  }
  return [
    'java',
    '-Xmx1g',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    `-Djava.library.path=${TARGET}/native`,
    `-Dlogging.path=${node.logDir}`,
    '-Dsun.net.httpserver.nodelay=true',
    `-Dkv.data=${node.dataDir}`,
    `-Dkv.startedMarker=${node.logDir}/started`,
    `-Dkv.listenClient=${address(node.listen('client'))}`,
    `-Dkv.listenPeer=${address(node.listen('peer'))}`,
    `-Dkv.self=${peerIds.get(node.name)}`,
    `-Dkv.founders=${[...peerIds.values()].join(',')}`,
    `--class-path=${TARGET}/classes:${TARGET}/dependency/*`,
    'kv.Server',
  ];
}

/** A refused connection has carried no request, so its operation certainly had no effect. */
function rethrow(error) {
  throw error.cause?.code === 'ECONNREFUSED' ? failed('connection-refused') : error;
}

/** Returns the server's answer, or null for a missing key. Any other failure throws. */
async function call(node, operation, body, signal) {
  const url = `http://${address(node)}/${operation}`;
  const response = await fetch(url, { method: 'POST', body, signal }).catch(rethrow);
  const text = await response.text();
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${text}`);
  return text;
}

/** Replicates a command, and returns whether it took effect. */
async function apply(db, { kind, key, expected = '', value = '' }, signal) {
  const answer = await call(db, 'apply', [kind, key, expected, value].join('\n'), signal);
  return answer === 'true';
}

export const read = (db, key, signal) => call(db, 'read', key, signal);
export const readReplica = (db, key, signal) => call(db, 'read-local', key, signal);
export const write = (db, key, value, signal) => apply(db, { kind: 'PUT', key, value }, signal);
export const cas = (db, key, expected, value, signal) => apply(db, { kind: 'CAS', key, expected, value }, signal);
export const deleteKey = (db, key, signal) => apply(db, { kind: 'DELETE', key }, signal);

/** Parses the node's description, for which JRaft reads the state and the term under one lock. */
export async function status(node, signal) {
  const description = await call(node, 'describe', '', signal);
  const field = (label) => description.match(new RegExp(`^\\s*${label}: (\\w+)`, 'm'))[1];
  const state = field('state');
  return {
    role: ROLES[state] ?? state,
    term: Number(field('term')),
    gauges: { commit: Number(field('lastCommittedIndex')) },
  };
}

/** Finds the leader of the highest term among the nodes that answer in time. */
export async function primary(cluster) {
  const signal = AbortSignal.timeout(500);
  const answers = await Promise.allSettled(cluster.map(async (node) => ({ node, ...(await status(node, signal)) })));
  const leaders = answers.map(({ value }) => value).filter((view) => view?.role === 'leader');
  if (leaders.length === 0) throw new Error('No node leads.');
  leaders.sort((a, b) => b.term - a.term);
  return leaders[0].node;
}

export async function ready(cluster) {
  await Promise.all(cluster.map((node) => read(node, 'ready', AbortSignal.timeout(2000))));
}

/** JRaft keeps the log back to the snapshot before the newest, so it takes two calls to discard it. */
export async function compact(node, signal) {
  await call(node, 'snapshot', '', signal);
  await call(node, 'snapshot', '', signal);
}

export const transfer = (leader, to, signal) => call(leader, 'transfer', peerIds.get(to.name), signal);

export const members = {
  remove: (node, via, signal) => call(via, 'remove', peerIds.get(node.name), signal),
  add: (node, via, signal) => call(via, 'add', peerIds.get(node.name), signal),
  async list(via, signal) {
    const ids = (await call(via, 'members', '', signal)).split(',');
    return [...peerIds.keys()].filter((name) => ids.includes(peerIds.get(name)));
  },
};
