// A store of registers in memory. The first node orders all operations, and copies each write to the others before it
// answers. A node that starts fetches the data from a peer. With the bug `forgets`, the first node starts empty.
// With `limps`, a node that has rejoined serves its clients, but never says that it is ready.
// With `hasty`, the second node serves and says that it is ready at once, and fetches the older data much later.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const [bug, host, port, index, ...addresses] = process.argv.slice(2);
const isFirst = index === '0';
const others = addresses.filter((_, i) => i !== Number(index));
/** The slow copy gives a kill the time to hit a node that is still rejoining. */
const COPY_MS = 200;
const LATE_COPY_MS = 6000;
const RETRY_MS = 20;

let values;
let hasRejoined = false;
let turn = Promise.resolve();

async function ask(address, request) {
  const response = await fetch(`http://${address}`, { method: 'POST', body: JSON.stringify(request) });
  if (!response.ok) throw new Error(`${address} has refused`);
  return response.json();
}

async function insist(address, request) {
  for (;;) {
    try {
      return await ask(address, request);
    } catch {
      await sleep(RETRY_MS);
    }
  }
}

async function perform({ f, key, value }) {
  if (f === 'read') return values[key] ?? null;
  for (const address of others) await insist(address, { f: 'copy', key, value });
  values[key] = value;
  return true;
}

function inTurn(request) {
  turn = turn.then(() => perform(request));
  return turn;
}

function answer(request) {
  if (request.f === 'dump') return values ?? null;
  if (values === undefined) throw new Error('it is still rejoining');
  if (request.f === 'ready') return bug !== 'limps' || !hasRejoined;
  if (request.f === 'own') return values[request.key] ?? null;
  if (request.f === 'copy') return (values[request.key] = request.value);
  return isFirst ? inTurn(request) : ask(addresses[0], request);
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await answer(await json(request))));
  } catch {
    response.writeHead(503).end();
  }
}).listen(Number(port), host);

const isHasty = bug === 'hasty' && !isFirst;
if (isHasty) values = {};
await sleep(isHasty ? LATE_COPY_MS : COPY_MS);
const copy = await insist(others[0], { f: 'dump' });
hasRejoined = Object.keys(copy ?? {}).length > 0;
values = isFirst && bug === 'forgets' ? {} : { ...copy, ...values };
