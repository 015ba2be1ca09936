// Tests a PySyncObj object that has a journal and a dump file, and whose methods are called on every node.
// Run ./build VERSION first.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const SERVER = fileURLToPath(new URL('server.py', import.meta.url));
const LIBRARY = fileURLToPath(new URL('lib', import.meta.url));

export const name = 'pysyncobj';
export const nodes = 3;
export const ports = ['client', 'peer'];
// A node introduces itself to its peers by its address.
export const needs = ['addresses'];

// Reads go through the Raft log like writes, so faultline's default promise of linearizability applies.
export const oneLeaderPerTerm = true;
export const survivesPower = 'the library does not sync its journal before it answers, and has no setting for that';
// This is the default connectionTimeout, which is longer than the longest election timeout.
export const detectionMs = 3500;
// Before version 0.3.16, a value of 10,000 bytes fails the trial, because it does not fit into the journal.
export const valueBytes = 2500;
// A short run would never reach the default limit of 5,000 entries.
export const compactsAfter = 100;
export const trustClient = true;

const address = ({ host, port }) => `${host}:${port}`;

export function start(node, run) {
  const { host, port } = node.listen('client');
  const others = run.cluster.nodes.filter((other) => other.name !== node.name);
  const peers = others.map((other) => address(node.peer(other.name, 'peer')));
  return [
    'env',
    `PYTHONPATH=${LIBRARY}`,
    'python3',
    SERVER,
    `--data=${node.dataDir}`,
    `--host=${host}`,
    `--port=${port}`,
    `--bind=${address(node.listen('peer'))}`,
    `--advertise=${address(node.peer(node.name, 'peer'))}`,
    `--compact-after=${compactsAfter}`,
    '--peers',
    ...peers,
  ];
}

// Every error is passed on, so that faultline treats the outcome of a failed write as unknown.
async function call(node, method, args, signal) {
  const body = JSON.stringify(args);
  const response = await fetch(`http://${address(node)}/${method}`, { method: 'POST', body, signal });
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${await response.text()}`);
  return response.json();
}

export const read = (db, key, signal) => call(db, 'read', [key], signal);
export const write = (db, key, value, signal) => call(db, 'write', [key, value], signal);
export const cas = (db, key, from, to, signal) => call(db, 'cas', [key, from, to], signal);
export const deleteKey = (db, key, signal) => call(db, 'delete', [key], signal);
export const readReplica = (db, key, signal) => call(db, 'read-replica', [key], signal);

export const status = (node, signal) => call(node, 'status', [], signal);
export const compact = (node) => call(node, 'compact', []);

export async function ready(cluster) {
  await Promise.all(cluster.map((node) => read(node, 'ready', AbortSignal.timeout(2000))));
}

// Not every version of the library can hand over its leadership.
const canTransfer = readFileSync(`${LIBRARY}/pysyncobj/syncobj.py`, 'utf8').includes('def transferLeadership');
export const transfer = canTransfer ? (leader) => call(leader, 'transfer', []) : undefined;
