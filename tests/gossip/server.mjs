// A node that announces its address and learns those of the others by gossip. n1 holds the registers. All nodes
// exchange heartbeats.
import { Agent, createServer, request } from 'node:http';
import { connect } from 'node:net';
import { setInterval } from 'node:timers';

const [clientPort, peerPort, advertised, seed, agents, pokedPort, localAddress] = process.argv.slice(2);
const agent = new Agent({ keepAlive: agents === 'lasting' });
const members = new Set([advertised]);
/** Members that have not answered yet. */
const asked = new Set();
const registers = new Map();

async function bodyOf(stream) {
  let text = '';
  for await (const chunk of stream) text += chunk;
  return JSON.parse(text);
}

function tell(address) {
  if (asked.has(address)) return;
  asked.add(address);
  const [host, port] = address.split(':');
  const call = request({ host, port, localAddress, method: 'POST', agent, timeout: 1000 }, async (response) => {
    for (const member of await bodyOf(response)) members.add(member);
  });
  call
    .on('error', () => {})
    .on('timeout', () => call.destroy())
    .on('close', () => asked.delete(address))
    .end(JSON.stringify([...members]));
}

createServer(async (call, response) => {
  for (const member of await bodyOf(call)) members.add(member);
  response.end(JSON.stringify([...members]));
}).listen(Number(peerPort), '127.0.0.1');

createServer(async (call, response) => {
  if (call.method === 'PUT') registers.set(call.url, await bodyOf(call));
  response.end(JSON.stringify(registers.get(call.url) ?? null));
}).listen(Number(clientPort), '127.0.0.1');

setInterval(() => {
  if (members.size === 1 && seed !== advertised) tell(seed);
  for (const member of members) if (member !== advertised) tell(member);
}, 50);

function poke() {
  const socket = connect(Number(pokedPort), '127.0.0.1', () => socket.resetAndDestroy()).on('error', () => {});
}

if (pokedPort !== '0') setInterval(poke, 1000);
