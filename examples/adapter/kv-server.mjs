// A small single-node register service to test: node kv-server.mjs PORT HOST FOLDER
// PUT /key writes, GET /key reads, and POST /key does a compare-and-set. GET /status tells the node's role.
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:http';

const [port, host, folder] = process.argv.slice(2);
const values = new Map();

// The log has a line for each write, which begins with its checksum.
const log = fs.openSync(`${folder}/log`, fs.constants.O_RDWR | fs.constants.O_CREAT);
let logBytes = 0;
let lastLine = Buffer.alloc(0);
// After a start or a failed write, the disk may hold more or less than the file shows.
let needsRepair = true;

const checksum = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);

function apply(line, key, value) {
  values.set(key, value);
  logBytes += line.length;
  lastLine = line;
}

function load() {
  const bytes = fs.readFileSync(log);
  for (let end; (end = bytes.indexOf('\n', logBytes) + 1) > 0;) {
    const line = bytes.subarray(logBytes, end);
    const text = line.toString('utf8', 16, line.length - 1);
    if (line.toString('utf8', 0, 16) === checksum(text)) apply(line, ...JSON.parse(text));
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
function store(key, value) {
  const text = JSON.stringify([key, value]);
  const line = Buffer.from(`${checksum(text)}${text}\n`);
  needsRepair = true;
  writeAt(logBytes, line);
  fs.fsyncSync(log);
  needsRepair = false;
  apply(line, key, value);
}

// Returns the status and the body of the response.
function answer({ method, url: key }, body) {
  if (key === '/status') return [200, { role: 'leader', term: 1 }];
  if (needsRepair) repair();
  const current = values.get(key) ?? null;
  if (method === 'GET') return [200, current];
  const { value, from } = JSON.parse(body);
  if (method === 'POST' && current !== from) return [409, current];
  store(key, value);
  return [200, value];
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
