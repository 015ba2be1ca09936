// A web application that is slow, or breaks under load. The words in BUGS switch its bugs on.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const bugs = process.env.BUGS?.split(',') ?? [];
const { JOURNAL } = process.env;
/** Calls that leave together arrive within this time, even on a busy machine. */
const RACE_MS = 50;
const carts = new Map();
let reservations = 0;
let isDeadlocked = false;

const isInJournal = (entry) => readFileSync(JOURNAL, { encoding: 'utf8', flag: 'a+' }).includes(`${entry}\n`);

const routes = {
  'POST accounts': () => sleep(400, [201]),
  // A second cart for the same customer makes every look-up throw.
  'POST carts': async (id) => {
    if (carts.has(id)) return [200];
    if (bugs.includes('two-carts')) await sleep(RACE_MS);
    carts.set(id, (carts.get(id) ?? 0) + 1);
    return [201];
  },
  'GET carts': (id) => (carts.get(id) > 1 ? [500, { error: 'more than one cart' }] : [200, { items: 0 }]),
  'POST reservations': async () => {
    if (++reservations > 1 && bugs.includes('deadlock')) isDeadlocked = true;
    await sleep(10);
    reservations--;
    return isDeadlocked ? new Promise(() => undefined) : [201];
  },
  'POST tickets': async (id) => {
    if (isInJournal(`charged ${id}`)) return [409];
    if (bugs.includes('two-commits')) appendFileSync(JOURNAL, `charged ${id}\n`);
    await sleep(RACE_MS);
    appendFileSync(JOURNAL, `charged ${id}\nissued ${id}\n`);
    return [201];
  },
  'GET tickets': (id) => [200, { charged: isInJournal(`charged ${id}`), issued: isInJournal(`issued ${id}`) }],
};

const server = createServer(async (request, response) => {
  const [, resource, id] = request.url.split('/');
  const [status, answer = {}] = (await routes[`${request.method} ${resource}`]?.(id)) ?? [404];
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
});
server.listen(Number(process.env.PORT ?? 0), '127.0.0.1', () => console.log(server.address().port));
