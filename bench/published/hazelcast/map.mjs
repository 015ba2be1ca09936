// Tests Hazelcast's IMap with its default of one synchronous backup. It is documented to lose nothing if one member
// fails at a time, and promises nothing in a network partition.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const TARGET = fileURLToPath(new URL('target', import.meta.url));
const [major, minor] = readFileSync(`${TARGET}/version`, 'utf8').split('.').map(Number);
const isBefore39 = major === 3 && minor < 9;

export const name = 'hazelcast-map';
export const nodes = 3;
export const ports = ['client', 'peer'];
export const links = 'packets';
export const needs = ['addresses'];
export const trustClient = true;
export const startMs = 60_000;
// This is the default of hazelcast.max.no.heartbeat.seconds.
export const detectionMs = isBefore39 ? 300_000 : 60_000;
// Members keep their data only in memory, with one backup.
export const survivesOneLoss = true;
export const unbearable = { partition: 'both sides go on as clusters of their own' };

const address = ({ host, port }) => `${host}:${port}`;

export function start(node, run) {
  const members = run.cluster.nodes.map((member) => address(node.peer(member.name, 'peer')));
  return [
    'java',
    '-Xmx256m',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    '-Dsun.net.httpserver.nodelay=true',
    '--add-opens=java.base/sun.nio.ch=ALL-UNNAMED',
    '--add-opens=java.management/sun.management=ALL-UNNAMED',
    '--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED',
    `--class-path=${TARGET}/classes:${TARGET}/hazelcast.jar`,
    'Server',
    'map',
    address(node.listen('client')),
    address(node.peer(node.name, 'peer')),
    ...members,
  ];
}

async function ask(node, method, path, signal) {
  const response = await fetch(`http://${address(node)}/${path}`, { method, signal });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return JSON.parse(text);
}

export const read = (db, key, signal) => ask(db, 'GET', `read/${key}`, signal);
export const write = (db, key, value, signal) => ask(db, 'POST', `write/${key}/${value}`, signal);
export const cas = (db, key, from, to, signal) => ask(db, 'POST', `cas/${key}/${from}/${to}`, signal);
export const deleteKey = (db, key, signal) => ask(db, 'POST', `delete/${key}`, signal);
export const status = (node, signal) => ask(node, 'GET', 'status', signal);

export async function ready(all) {
  for (const node of all) {
    const { gauges } = await status(node);
    if (gauges.members < all.length) throw new Error(`${node.name} sees only ${gauges.members} members.`);
    await read(node, 'ready');
  }
  return ask(all[0], 'GET', 'safe');
}
