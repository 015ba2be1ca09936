// A minimal single-node register service to test. PUT /key writes, GET /key reads, and POST /key does a
// compare-and-set. GET /status tells the node's role.
import { createServer } from 'node:http';

const values = new Map();
const [port, host] = process.argv.slice(2);

// The first process of a container ignores SIGTERM unless it has a handler.
process.on('SIGTERM', () => process.exit(0));

createServer(async (request, response) => {
  const key = request.url ?? '/';
  let body = '';
  try {
    for await (const chunk of request) body += chunk;
  } catch {
    return response.destroy(); // The client disconnected.
  }
  const answer = (status, value) => response.writeHead(status).end(JSON.stringify(value));
  if (key === '/status') return answer(200, { role: 'leader', term: 1 });
  if (request.method === 'GET') return answer(200, values.get(key) ?? null);
  const { value, from } = JSON.parse(body);
  if (request.method === 'POST' && (values.get(key) ?? null) !== from) return answer(409, values.get(key) ?? null);
  values.set(key, value);
  return answer(200, value);
}).listen(Number(port), host, () => process.stdout.write(`serving on ${host}:${port}\n`));
