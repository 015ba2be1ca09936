// A store of sets on one node. While it is busy, the hasty one acknowledges writes at once, and saves them in batches.
import { appendFileSync, existsSync, readFileSync, truncateSync } from 'node:fs';
import { createServer } from 'node:http';

const { client, file, hasty } = JSON.parse(process.argv[2]);
/** It is busy above 400 requests a second. */
const BUSY = { requests: 80, ms: 200 };
const BATCH_MS = 500;

const sets = new Map();
const arrivalsMs = [];
let unsaved = '';

function load() {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  // A kill may tear the last line.
  const whole = text.slice(0, text.lastIndexOf('\n') + 1);
  if (whole !== text) truncateSync(file, whole.length);
  for (const line of whole.split('\n').slice(0, -1)) remember(...JSON.parse(line));
}

function remember(key, value) {
  sets.set(key, [...(sets.get(key) ?? []), value]);
}

function save() {
  appendFileSync(file, unsaved);
  unsaved = '';
}

function add(key, value) {
  remember(key, value);
  unsaved += `${JSON.stringify([key, value])}\n`;
  const isBusy = arrivalsMs.length > BUSY.requests;
  if (!hasty || !isBusy) save();
}

function noteArrival() {
  const nowMs = performance.now();
  arrivalsMs.push(nowMs);
  while (arrivalsMs[0] < nowMs - BUSY.ms) arrivalsMs.shift();
}

load();
setInterval(save, BATCH_MS);
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  noteArrival();
  if (value !== undefined) add(key, Number(value));
  response.end(JSON.stringify(sets.get(key) ?? []));
}).listen(client.port, client.host);
