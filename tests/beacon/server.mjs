// A node that sends UDP heartbeats to a port that its adapter does not declare. n1 holds the registers.
import { createSocket } from 'node:dgram';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setInterval } from 'node:timers';

const peers = process.argv.slice(2);
const registers = new Map();

const socket = createSocket('udp4').bind(9000);
setInterval(() => peers.forEach((peer) => socket.send('alive', 9000, peer)), 20);

createServer(async (call, response) => {
  if (call.method === 'PUT') registers.set(call.url, await text(call));
  response.end(registers.get(call.url) ?? 'null');
}).listen(8080);
