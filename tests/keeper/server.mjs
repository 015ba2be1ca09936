// A store of sets on one node, which keeps its data in one of several ways.
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { dirname } from 'node:path';

const [host, port, file, way] = process.argv.slice(2);
const text = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
// A power failure may tear the last line.
const whole = text.slice(0, text.lastIndexOf('\n') + 1);
if (whole !== text) fs.truncateSync(file, whole.length);
const entries = whole.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
if (way === 'forgets') entries.pop();
const lineOf = (entry) => `${JSON.stringify(entry)}\n`;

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
  'in-place': () => writeAll(file),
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
