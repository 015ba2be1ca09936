// A store of registers. Its moods are separated by commas, and only `loses` and `invents` are bugs.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, port, words] = process.argv.slice(2);
const moods = new Set(words.split(','));
const values = new Map();
let writes = 0;

async function write(key, value, request) {
  if (key === '/follower') return [503];
  writes++;
  if (moods.has('loses') && writes % 5 === 2) return [200];
  if (writes % 5 === 0) {
    if (moods.has('refuses')) return [503];
    if (moods.has('limits')) return [429];
    if (moods.has('hangs-up')) {
      request.socket.destroy();
      return [500];
    }
    if (moods.has('dawdles')) await sleep(150);
  }
  values.set(key, value);
  return [200];
}

function read(key) {
  if (moods.has('invents')) return [200, '4711'];
  if (values.has(key)) return [200, values.get(key)];
  if (moods.has('blank')) return [200, ''];
  return [moods.has('clumsy') ? 500 : 404, 'not found'];
}

function compareAndSet(key, [from, to]) {
  if (values.get(key) !== from) return [moods.has('counts') ? 200 : 409, '0'];
  values.set(key, to);
  return [200, '1'];
}

createServer(async (request, response) => {
  const { method, url: key } = request;
  const body = await text(request).catch(() => undefined);
  if (body === undefined) return;
  const answers = {
    GET: () => read(key),
    PUT: () => write(key, body, request),
    POST: () => compareAndSet(key, body.split(' ')),
  };
  const [status, reply] = await answers[method]();
  response.writeHead(status).end(reply);
}).listen(Number(port), host);
