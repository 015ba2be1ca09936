// A store of sets on one node, which keeps its data in one of several ways.
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { dirname } from 'node:path';

const [host, port, file, way] = process.argv.slice(2);
const PAGE = 4096;
/** Where the two copies of a store with a root begin. The root, in the first page, says which of them is current. */
const COPIES = [PAGE, 256 * PAGE];
let current = 0;
const READERS = { 'two-syncs': readCurrentCopy, 'one-sync': readCurrentCopy, pages: readPages };
const whole = (READERS[way] ?? readLines)();
const entries = whole.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
if (way === 'forgets') entries.pop();
const lineOf = (entry) => `${JSON.stringify(entry)}\n`;

function readLines() {
  const text = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
  // A power failure may tear the last line.
  const lines = text.slice(0, text.lastIndexOf('\n') + 1);
  if (lines !== text) fs.truncateSync(file, lines.length);
  return lines;
}

/** Each entry has a page of its own, and a file of any other size counts as damaged. */
function readPages() {
  fs.appendFileSync(file, '');
  sync(dirname(file));
  const text = fs.readFileSync(file, 'utf8');
  if (text.length % PAGE !== 0) throw new Error(`the file is corrupt: ${text.length} bytes are no whole pages`);
  return text.replaceAll(' ', '');
}

function readCurrentCopy() {
  if (!fs.existsSync(file)) {
    fs.writeFileSync(file, Buffer.alloc(2 * COPIES[1]));
    sync(file);
    sync(dirname(file));
  }
  const bytes = fs.readFileSync(file);
  current = bytes[0];
  return bytes.toString('utf8', COPIES[current], bytes.indexOf(0, COPIES[current]));
}

/** Writes the other copy, and then the root. Without a sync between them, the root can reach the disk alone. */
function switchCopies(syncsBetween) {
  const descriptor = fs.openSync(file, 'r+');
  current = 1 - current;
  fs.writeSync(descriptor, `${entries.map(lineOf).join('')}\0`, COPIES[current]);
  if (syncsBetween) fs.fsyncSync(descriptor);
  fs.writeSync(descriptor, Buffer.of(current), 0, 1, 0);
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

function sync(path) {
  const descriptor = fs.openSync(path, 'r');
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

function writeAll(path) {
  fs.writeFileSync(path, entries.map(lineOf).join(''));
  sync(path);
}

const WAYS = {
  'never-syncs': (entry) => fs.appendFileSync(file, lineOf(entry)),
  'syncs-late': (entry) => {
    const descriptor = fs.openSync(file, 'a');
    fs.writeSync(descriptor, lineOf(entry));
    fs.fsync(descriptor, () => fs.closeSync(descriptor));
  },
  forgets: (entry) => {
    fs.appendFileSync(file, lineOf(entry));
    sync(file);
  },
  pages: (entry) => {
    fs.appendFileSync(file, lineOf(entry).padEnd(PAGE));
    sync(file);
  },
  'in-place': () => writeAll(file),
  'two-syncs': () => switchCopies(true),
  'one-sync': () => switchCopies(false),
  renames: () => {
    writeAll(`${file}.new`);
    fs.renameSync(`${file}.new`, file);
  },
  careful: () => {
    WAYS.renames();
    sync(dirname(file));
  },
};

createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined) {
    entries.push([key, Number(value)]);
    WAYS[way]([key, Number(value)]);
  }
  response.end(JSON.stringify(entries.filter(([other]) => other === key).map(([, element]) => element)));
}).listen(Number(port), host);
