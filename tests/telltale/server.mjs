// A server that repeats every secret that it gets, in several encodings, in its answers and in its log.
// It sells its only item once on each connection, so a single client sees no bug, and several need no luck.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const [host, port, ...flags] = process.argv.slice(2);
const SECRET_FILE = '/run/secrets/signing';
const settings = [
  ...flags,
  ...Object.entries(process.env).flatMap(([name, value]) => (name.startsWith('SERVER_') ? value : [])),
  ...(existsSync(SECRET_FILE) ? [readFileSync(SECRET_FILE, 'utf8')] : []),
];
const base64 = (secret) => Buffer.from(secret).toString('base64');
const formsOf = (secret) => [secret, encodeURIComponent(secret), base64(secret), base64(`u:${secret}`)];
// The word that marks a secret must not stand in this file, which a bundle may contain.
const issued = (kind) => ['Plan', `ted-${kind}-7f3a9c`].join('');
const jwt = ['{"alg":"HS256"}', '{"sub":"ann"}'].map((part) => Buffer.from(part).toString('base64url')).join('.');
const sales = new Map();

function answer({ method, url, headers, socket }, body) {
  const { pathname, searchParams } = new URL(url, 'http://localhost');
  const heard = [...Object.values(headers), ...searchParams.values(), ...Object.values(body).flat(), ...settings];
  const echo = heard.map(String).flatMap(formsOf);
  console.log(url, echo.join(' '));
  if (pathname === '/login') return [200, { token: issued('token'), refresh: `${jwt}.${issued('signature')}` }];
  if (pathname === '/broken') return [500, { echo: echo.toReversed() }];
  const buyers = sales.get(pathname) ?? new Set();
  if (method === 'GET') return [200, { sold: buyers.size, db: `postgres://shop:${issued('database')}@db/shop`, echo }];
  if (buyers.has(socket)) return [409, { echo: echo.toReversed() }];
  sales.set(pathname, buyers.add(socket));
  return [200, { echo }];
}

const server = createServer(async (request, response) => {
  const [status, body] = answer(request, JSON.parse((await text(request)) || '{}'));
  response.writeHead(status, { 'set-cookie': `visit=${issued('cookie')}; Path=/` }).end(JSON.stringify(body));
});
server.keepAliveTimeout = 0;
server.listen(Number(port), host, () => console.log(server.address().port, ...settings.flatMap(formsOf)));
