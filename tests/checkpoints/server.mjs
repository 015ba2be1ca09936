// A set store. Unless it is careful, it rewrites its manifest in place at each checkpoint, and appends to a log whose
// last line a failed write has left incomplete.
import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { careful, folder, client } = JSON.parse(process.argv[2]);
const log = `${folder}/log`;
const manifest = `${folder}/manifest`;

if (existsSync(manifest) && readFileSync(manifest, 'utf8') === '') {
  // The next start works.
  rmSync(manifest);
  console.log('reading the manifest');
  console.log('the manifest is empty');
  process.exit(1);
}

if (careful && existsSync(log)) truncateSync(log, readFileSync(log).lastIndexOf('\n') + 1);
const lines = existsSync(log) ? readFileSync(log, 'utf8').split('\n') : [];

function checkpoint() {
  const path = careful ? `${manifest}.next` : manifest;
  writeFileSync(path, `${lines.length} lines`);
  if (careful) renameSync(path, manifest);
}

function add(line) {
  appendFileSync(log, `${line}\n`);
  lines.push(line);
}

function elementsOf(key) {
  return lines.filter((line) => line.startsWith(`${key} `)).map((line) => Number(line.split(' ')[1]));
}

const server = createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (key === 'checkpoint') checkpoint();
  if (value !== undefined) add(`${key} ${value}`);
  response.end(JSON.stringify(value === undefined ? elementsOf(key) : null));
});
server.listen(client.port, client.host);
