// A small web application with background jobs. The words in BUGS switch its bugs on. It prints its port.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const bugs = process.env.BUGS?.split(',') ?? [];
const JOB_MS = Number(process.env.JOB_MS ?? 20);
/** Even on a busy machine, calls that leave together arrive within this time. */
const RACE_MS = 100;

const customers = new Map();

const routes = {
  async balance(customer, account) {
    await sleep(2);
    return [200, { balance: customer[account], now: Date.now() }];
  },
  async transfer(customer) {
    const { checking } = customer;
    if (bugs.includes('lose-update')) {
      await sleep(RACE_MS);
      customer.checking = checking - 1;
      customer.savings++;
      return [200];
    }
    // Each job is atomic, so the sum of the accounts never changes.
    setTimeout(() => {
      customer.checking--;
      customer.savings++;
    }, Math.random() * JOB_MS);
    return [202];
  },
  orders: (customer) => [200, customer.orders],
  order(customer) {
    const order = { shipped: false };
    customer.orders.push(order);
    if (!bugs.includes('no-worker')) setTimeout(() => (order.shipped = true), JOB_MS);
    return [202];
  },
  async level({ level }) {
    await sleep(RACE_MS);
    return [200, { level }];
  },
  set(customer, level) {
    customer.level = Number(level);
    return [200];
  },
  async raise(customer) {
    const { level } = customer;
    await sleep(RACE_MS);
    customer.level = level + 1;
    return [200];
  },
};

const server = createServer(async (request, response) => {
  const [, route, name, detail] = request.resume().url.split('/');
  const fresh = { checking: 50, savings: 50, orders: [], level: 0 };
  if (!customers.has(name)) customers.set(name, fresh);
  const [status, body = {}] = Object.hasOwn(routes, route) ? await routes[route](customers.get(name), detail) : [404];
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});
server.listen(0, '127.0.0.1', () => console.log(server.address().port));
