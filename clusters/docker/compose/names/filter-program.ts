import { createSocket, type Socket } from 'node:dgram';
import { getServers } from 'node:dns';
import { once } from 'node:events';
import { accessSync, constants, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { BlockList, connect, createServer, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { tryOr } from '../../../shared/fallback.js';
import { unknownName, without } from './answers.js';

/**
 * A name server that passes each question on to the engine's, and removes the addresses of dead nodes from the answer.
 * Each line of its input lists those addresses, and is confirmed by a line of output. Its arguments are the folder with
 * the resolv.conf files of the containers that it serves, and an address at which it denies every name.
 */
const [, , folder = '', nowhere = ''] = process.argv;
const PORT = 53;
/** A message begins with an ID of 16 bits. */
const ID_BYTES = 2;
const IDS = 2 ** 16;

const [engine = ''] = getServers();
const self =
  Object.values(networkInterfaces())
    .flat()
    .find((each) => each?.family === 'IPv4' && !each.internal)?.address ?? '';
const files = readdirSync(folder).map((name) => join(folder, name));
// A filter that fails must do so before any container depends on it.
for (const path of files) accessSync(path, constants.W_OK);
let dead = new BlockList();

/** A malformed message gets no response. */
type Respond = (make: () => Buffer) => void;

function serve(address: string, onQuery: (query: Buffer, respond: Respond) => void): Socket {
  const server = createSocket('udp4', (query, client) =>
    onQuery(query, (make) => tryOr(() => server.send(make(), client.port, client.address, () => undefined), undefined)),
  );
  return server.bind(PORT, address);
}

/** The open questions, by the ID under which they were passed on. Without an answer, one stays until that is reused. */
const waiting = new Map<number, (response: Buffer) => void>();
let lastId = 0;

/** All questions share a socket, because the peers of a dead node may ask for it many times a second. */
const upstream = createSocket('udp4', (response) => {
  if (response.length >= ID_BYTES) waiting.get(response.readUInt16BE())?.(response);
}).on('error', () => undefined);

function forward(query: Buffer, respond: Respond): void {
  if (query.length < ID_BYTES) return;
  const clientId = query.readUInt16BE();
  const id = (lastId = (lastId + 1) % IDS);
  waiting.set(id, (response) => {
    waiting.delete(id);
    response.writeUInt16BE(clientId);
    respond(() => without(dead, response));
  });
  query.writeUInt16BE(id);
  upstream.send(query, PORT, engine);
}

/** Points each resolv.conf at the filter. It runs repeatedly, because a restart may make the engine rewrite one. */
function redirectClients(): void {
  for (const path of files) {
    const before = readFileSync(path, 'utf8');
    // Written over the old text, so that no reader finds the file empty.
    const after = before.replace(`nameserver ${engine}\n`, `nameserver ${self}\n`).padEnd(before.length, '\n');
    if (after !== before) writeFileSync(path, after, { flag: 'r+' });
  }
}

const servers = [
  serve(self, forward),
  serve(nowhere, (query, respond) => respond(() => unknownName(query))),
  // Resolvers use TCP only for answers that are too long for a packet.
  createServer((client) => {
    const server = connect(PORT, engine).on('error', () => client.destroy());
    client.on('error', () => server.destroy());
    client.pipe(server).pipe(client);
  }).listen(PORT, self),
];
await Promise.all(servers.map((server) => once(server, 'listening')));
for await (const line of createInterface({ input: process.stdin })) {
  dead = new BlockList();
  for (const address of JSON.parse(line) as string[]) dead.addAddress(address, isIPv6(address) ? 'ipv6' : 'ipv4');
  redirectClients();
  process.stdout.write('done\n');
}
process.exit();
