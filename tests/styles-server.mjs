// An application in each style of docs/guide/requests.md. With BUGS=1, each has a race.
// It prints its own port and that of its payment provider.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const tables = new Map();
const rowsOf = (name) => tables.get(name) ?? tables.set(name, []).get(name);
const BUGS = process.env.BUGS === '1';
/** The time between a check and its write. */
const GAP_MS = 15;

const json = (body, status = 200, headers = {}) => [status, headers, JSON.stringify(body)];
const redirect = (location, headers = {}) => [302, { location, ...headers }, ''];

const sessions = new Map();
function newSession(user) {
  const id = randomUUID();
  sessions.set(id, user);
  return { 'set-cookie': `session=${id}; Path=/; HttpOnly` };
}

let openNotes = 0;
let overlaps = 0;

/** Every fifth write that overlaps another fails, before or after its commit. */
async function graphql({ body }) {
  const { query, variables } = JSON.parse(body);
  const name = `notes ${variables.id}`;
  if (query.includes('notes(')) return json({ data: { notes: rowsOf(name) } });
  const turn = openNotes++ > 0 ? ++overlaps % 10 : -1;
  await sleep(5);
  const before = rowsOf(name);
  if (BUGS) await sleep(GAP_MS);
  openNotes--;
  if (turn !== 5) tables.set(name, [...before, variables.n]);
  return json(turn % 5 === 0 ? { data: null, errors: [{ message: 'Connection lost' }] } : { data: { addNote: true } });
}

/** A page with a form. `submit` returns a redirect, or nothing to show the form again. */
async function form({ method, cookies, body }, content, submit) {
  const token = cookies.csrftoken ?? randomUUID();
  const fields = new URLSearchParams(body);
  if (method === 'POST' && fields.get('csrfmiddlewaretoken') !== cookies.csrftoken)
    return [403, {}, 'CSRF verification failed.'];
  const headers = { 'content-type': 'text/html', 'set-cookie': `csrftoken=${token}; Path=/` };
  const input = `<input type="hidden" name="csrfmiddlewaretoken" value="${token}">`;
  const page = [200, headers, `<!doctype html><title>Events</title>${content}<form>${input}</form>`];
  return (method === 'POST' && (await submit(fields))) || page;
}

function events(request, id) {
  if (request.user === undefined) return redirect('/login');
  if (id === 'new') return form(request, '', () => redirect(`/events/${rowsOf('events').push({})}`));
  const guests = rowsOf(`guests ${id}`);
  return form(request, guests.join(', '), async (fields) => {
    if (guests.length >= 3) return undefined;
    if (BUGS) await sleep(GAP_MS);
    guests.push(fields.get('guest'));
    return redirect(request.url);
  });
}

async function teams({ user }, id, verb) {
  const owners = rowsOf(`owners ${id}`);
  if (verb === undefined) return json({ owners });
  if (user === undefined) return json({}, 401);
  if (verb === 'join') return json(owners.push(user));
  if (!owners.includes(user) || owners.length === 1) return json({}, 409);
  if (BUGS) await sleep(GAP_MS);
  if (owners.includes(user)) owners.splice(owners.indexOf(user), 1);
  return json({});
}

function customers({ method }, id) {
  const own = rowsOf(`orders ${id}`);
  if (method === 'GET') return json(own);
  const order = { id: rowsOf('orders').length + 1 };
  rowsOf('orders').push(order);
  own.push(order);
  return json(order, 201);
}

async function orders(_request, id, verb) {
  const order = rowsOf('orders')[id - 1];
  if (order.paid || order.canceled) return json({}, 409);
  if (BUGS) await sleep(GAP_MS);
  order[verb === 'pay' ? 'paid' : 'canceled'] = true;
  return json({});
}

async function invoices(_request, id) {
  const charges = rowsOf(`charges ${id}`);
  if (charges.length > 0) return json({}, 409);
  if (BUGS) await sleep(GAP_MS);
  return json(charges.push({ amount: 10 }));
}

const login = (request) => form(request, '', (fields) => redirect('/', newSession(fields.get('username'))));
const signup = ({ body }) => json({}, 201, newSession(JSON.parse(body).name));

async function serve(routes) {
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    const cookies = Object.fromEntries(new URLSearchParams(headers.cookie?.replaceAll('; ', '&')));
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    const [, route, ...rest] = url.split('/');
    const asked = { method, url, cookies, body, user: sessions.get(cookies.session) };
    const [status, sent, content] = (await routes[route]?.(asked, ...rest)) ?? json({}, 404);
    response.writeHead(status, sent).end(content);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

console.log(
  await serve({ graphql, login, events, signup, teams, customers, orders, invoices }),
  await serve({ charges: (_request, id) => json(rowsOf(`charges ${id}`)) }),
);
