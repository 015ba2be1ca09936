// A small single-node register service to test: node kv-server.mjs PORT HOST FOLDER
// PUT /key writes, GET /key reads, DELETE /key deletes, and POST /key does a compare-and-set.
// POST /scan reads a range, POST /batch changes several keys at once, and GET /status tells the node's role.
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:http';

const [port, host, folder] = process.argv.slice(2);
const values = new Map();

// The log has a line for each write or batch, which begins with its checksum.
const log = fs.openSync(`${folder}/log`, fs.constants.O_RDWR | fs.constants.O_CREAT);
let logBytes = 0;
let lastLine = Buffer.alloc(0);
// After a start or a failed write, the disk may hold more or less than the file shows.
let needsRepair = true;

const checksum = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);

// Each change is a key and its value. The value null deletes the key.
function apply(line, changes) {
  for (const [key, value] of changes) {
    if (value === null) values.delete(key);
    else values.set(key, value);
  }
  logBytes += line.length;
  lastLine = line;
}

function load() {
  const bytes = fs.readFileSync(log);
  for (let end; (end = bytes.indexOf('\n', logBytes) + 1) > 0;) {
    const line = bytes.subarray(logBytes, end);
    const text = line.toString('utf8', 16, line.length - 1);
    if (line.toString('utf8', 0, 16) === checksum(text)) apply(line, JSON.parse(text));
    // A crash can tear only the last write, which was never acknowledged.
    else if (end === bytes.length) return;
    else throw new Error(`the log is damaged at byte ${logBytes}`);
  }
}

function writeAt(position, line) {
  if (fs.writeSync(log, line, 0, line.length, position) < line.length) throw new Error('the write was cut short');
}

// A sync that has failed is not made up for by the next one, so the last line is written again.
function repair() {
  fs.ftruncateSync(log, logBytes);
  writeAt(logBytes - lastLine.length, lastLine);
  fs.fsyncSync(log);
  const directory = fs.openSync(folder, 'r');
  try {
    fs.fsyncSync(directory);
  } finally {
    fs.closeSync(directory);
  }
  needsRepair = false;
}

// Nobody sees a value before it is on the disk.
function store(changes) {
  const text = JSON.stringify(changes);
  const line = Buffer.from(`${checksum(text)}${text}\n`);
  needsRepair = true;
  writeAt(logBytes, line);
  fs.fsyncSync(log);
  needsRepair = false;
  apply(line, changes);
  return [200, null];
}

function scan({ from, to, limit, backward }) {
  const keys = [...values.keys()].filter((key) => from <= key && key < to).sort();
  if (backward) keys.reverse();
  return keys.slice(0, limit).map((key) => [key, values.get(key)]);
}

// Returns the status and the body of the response.
function answer({ method, url }, body) {
  if (url === '/status') return [200, { role: 'leader', term: 1 }];
  if (needsRepair) repair();
  if (url === '/scan') return [200, scan(JSON.parse(body))];
  if (url === '/batch') return store(JSON.parse(body));
  const key = url.slice(1);
  const current = values.get(key) ?? null;
  if (method === 'GET') return [200, current];
  if (method === 'DELETE') return store([[key, null]]);
  const { value, from } = JSON.parse(body);
  if (method === 'POST' && current !== from) return [409, current];
  return store([[key, value]]);
}

// The first process of a container ignores SIGTERM unless it has a handler.
process.on('SIGTERM', () => process.exit(0));

load();
createServer(async (request, response) => {
  try {
    let body = '';
    for await (const chunk of request.setEncoding('utf8')) body += chunk;
    const [status, result] = answer(request, body);
    response.writeHead(status).end(JSON.stringify(result));
  } catch (error) {
    response.writeHead(500).end(JSON.stringify(error.message));
  }
}).listen(Number(port), host, () => process.stdout.write(`serving on ${host}:${port}\n`));
