// A small web application with its data in memory. The words in BUGS switch its races on. It prints its port.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const bugs = process.env.BUGS?.split(',') ?? [];
const TOKEN = 'a-token-of-the-test-server';
const products = new Map();
const totals = new Map();
const orders = new Map();
const keys = new Set();
/** How long a race stays open. Even on a busy machine, calls that leave together arrive within this time. */
const RACE_MS = 25;
let arrivingOrders = 0;
const labels = new Map();

const routes = {
  'POST login': () => [200, { token: TOKEN }],
  'GET me': (id, body, { authorization }) => (authorization === `Bearer ${TOKEN}` ? [200, { token: TOKEN }] : [401]),
  'GET broken': () => [500, { error: 'boom' }],
  'POST moved': () => [307],
  'GET page': () => [200, '<!doctype html><title>Shop</title>'],
  'POST reset': () => [200, totals.clear()],
  'PUT products': (id, { stock }) => [200, products.set(id, { stock, sold: 0 }).get(id)],
  'GET products': (id) => (products.has(id) ? [200, products.get(id)] : [404, { error: 'no such product' }]),
  'POST products': async (id) => {
    const product = products.get(id);
    if (product === undefined) return [404, { error: 'no such product' }];
    if (product.stock <= 0) return [409, { error: 'sold out' }];
    if (bugs.includes('oversell')) await sleep(RACE_MS);
    product.stock--;
    product.sold++;
    return [200, { ok: true }];
  },
  'POST labels': () => {
    const label = { id: labels.size + 1, name: 'new', color: 'white', created: Math.floor(Date.now() / 1000) };
    return [201, labels.set(String(label.id), label).get(String(label.id))];
  },
  'GET labels': (id) => (labels.get(id) ? [200, { ...labels.get(id), total: labels.size }] : [404, { error: id }]),
  'PATCH labels': async (id, changes) => {
    const label = labels.get(id);
    if (!label) return [404, { error: id }];
    if (bugs.includes('lose-update')) await sleep(RACE_MS);
    if (labels.get(id)) labels.set(id, { ...label, ...changes, updated: new Date().toISOString() });
    return [204];
  },
  'DELETE labels': (id) => (labels.get(id) ? [204, void labels.set(id, undefined)] : [404, { error: id }]),
  'GET charges': (id) => [200, totals.get(id) ?? 0],
  'POST charges': (id, { amount }, headers) => {
    const isRepeat = keys.has(headers['idempotency-key']) && !bugs.includes('charge-twice');
    keys.add(headers['idempotency-key']);
    if (!isRepeat) totals.set(id, (totals.get(id) ?? 0) + amount);
    return [201];
  },
  'GET orders': (id) => [200, orders.get(id) ?? []],
  'POST orders': async (id, { n }) => {
    const order = { n, shipped: false };
    orders.set(id, [...(orders.get(id) ?? []), order]);
    if (arrivingOrders === 0) void sleep(20).then(() => (order.shipped = true));
    if (!bugs.includes('lose-job')) return [201];
    arrivingOrders++;
    await sleep(RACE_MS);
    arrivingOrders--;
    return [201];
  },
};

const server = createServer(async (request, response) => {
  const [, resource, id] = request.url.split('/');
  const body = await json(request).catch(() => ({}));
  const route = routes[`${request.method} ${resource}`];
  const [status, answer] = route === undefined ? [404, { error: 'not found' }] : await route(id, body, request.headers);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
});
server.listen(Number(process.env.PORT ?? 0), '127.0.0.1', () => console.log(server.address().port));
