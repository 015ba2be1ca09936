// The two programs of the system: a store that logs its writes, and a gateway that passes requests on to it.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const STORE_TIMEOUT_MS = 1000;
const { tier, listen, store, dataDir, bugs } = JSON.parse(process.argv[2]);

function startStore() {
  const file = `${dataDir}/writes.log`;
  const lines = readFileSync(file, { encoding: 'utf8', flag: 'a+' }).split('\n');
  const values = new Map(lines.map((line) => line.split(' ')));
  return ({ method, url }) => {
    const [, key, value] = url.split('/');
    if (method === 'PUT') {
      if (!bugs.includes('store-keeps-no-log')) appendFileSync(file, `${key} ${value}\n`);
      values.set(key, value);
    }
    return values.get(key) ?? 'null';
  };
}

async function passOn({ method, url }) {
  const signal = AbortSignal.timeout(STORE_TIMEOUT_MS);
  const response = await fetch(`http://${store.host}:${store.port}${url}`, { method, signal });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.text();
}

const answer = tier === 'store' ? startStore() : passOn;

createServer(async (request, response) => {
  try {
    response.end(await answer(request));
  } catch {
    response.writeHead(502).end();
  }
}).listen(listen.port, listen.host);
