// This adapter tests a replicated map on Apache Ratis. Run `./build VERSION` first.
import { fileURLToPath } from 'node:url';

const TARGET = fileURLToPath(new URL('target', import.meta.url));
const JAVA = ['java', '-Xmx128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'];
const PROPERTIES = ['-Dsun.net.httpserver.nodelay=true', '-Dorg.slf4j.simpleLogger.logFile=System.out'];

export const name = 'ratis';
export const nodes = 3;
export const ports = ['client', 'peer'];
export const links = 'packets';
// The members' addresses are part of the replicated configuration.
export const needs = ['addresses'];
export const oneLeaderPerTerm = true;
// By default, Ratis syncs its log before it acknowledges an entry.
export const survivesPower = true;
// This covers the 100 entries between snapshots, the 20 preserved entries and one segment.
export const compactsAfter = 200;
export const unbearable = {
  'disk/lost-directory': 'Ratis formats an empty folder, and rejoins under its old name',
  'disk/truncate': 'Ratis takes a shortened log for an unfinished write',
};

const address = ({ host, port }) => `${host}:${port}`;

export function start(node, run) {
  const members = run.cluster.nodes.map((member) => `${member.name}=${address(node.peer(member.name, 'peer'))}`);
  return [
    ...JAVA,
    ...PROPERTIES,
    '-cp',
    `${TARGET}/classes:${TARGET}/lib/*`,
    'Server',
    node.name,
    node.dataDir,
    address(node.listen('client')),
    address(node.listen('peer')),
    members.join(','),
  ];
}

async function ask(node, words, signal) {
  const path = words.map(encodeURIComponent).join('/');
  const response = await fetch(`http://${address(node)}/${path}`, { method: 'POST', signal });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

export const read = (db, key, signal) => ask(db, ['get', key], signal);
export const readReplica = (db, key, signal) => ask(db, ['local', key], signal);
export const write = (db, key, value, signal) => ask(db, ['put', key, value], signal);
export const cas = (db, key, from, to, signal) => ask(db, ['cas', key, from, to], signal);
export const deleteKey = (db, key, signal) => ask(db, ['delete', key], signal);

export const status = (node, signal) => ask(node, ['status'], signal);
export const compact = (node, signal) => ask(node, ['snapshot'], signal);
export const transfer = (leader, to, signal) => ask(leader, ['transfer', to.name], signal);

// The cluster is ready once a read succeeds at every node.
export const ready = (cluster, signal) => Promise.all(cluster.map((node) => read(node, 'ready', signal)));
