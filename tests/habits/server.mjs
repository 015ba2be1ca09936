// A correct store of registers that exits by design. With a BACKEND it only forwards, and exits without that backend.
// Otherwise it refuses to start while the session of its previous process lasts.
// usage: node server.mjs PORT FOLDER SESSION_MS [BACKEND]
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const [port, folder, sessionMs, backend] = process.argv.slice(2);

function giveUp(why) {
  console.error(`FATAL ${why}`);
  process.exit(1);
}

async function forward(method, path, body) {
  const signal = AbortSignal.timeout(5000);
  const answer = fetch(`http://${backend}${path}`, { method, signal, ...(body && { body }) });
  return await answer.then((response) => response.text()).catch(() => giveUp('nobody is behind me'));
}

function store(method, path, body) {
  const file = `${folder}/key-${path.slice(1)}`;
  if (method === 'PUT') {
    writeFileSync(`${folder}/next`, body);
    renameSync(`${folder}/next`, file);
  }
  return existsSync(file) ? readFileSync(file, 'utf8') : 'null';
}

if (backend === undefined) {
  const session = `${folder}/session`;
  if (existsSync(session) && Date.now() < statSync(session).mtimeMs + Number(sessionMs)) giveUp('still registered');
  writeFileSync(session, '');
  setInterval(() => writeFileSync(session, ''), 100);
} else if (existsSync(`${folder}/started`)) {
  await forward('GET', '/probe');
} else {
  while (!(await fetch(`http://${backend}/probe`).catch(() => false))) await sleep(50);
  writeFileSync(`${folder}/started`, '');
}

createServer(async (request, response) => {
  const body = await text(request).catch(() => undefined);
  if (body !== undefined)
    response.end(await (backend === undefined ? store : forward)(request.method, request.url, body));
}).listen(Number(port), '127.0.0.1');
