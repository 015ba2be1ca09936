// A correct server of queues, lists, locks and seats. It answers each line of JSON with another.
// usage: node server.mjs HOST PORT [FOLDER]. Without a folder, it keeps its data only in memory.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

const [host, port, folder] = process.argv.slice(2);
const data = new Map();
const listOf = (key) => data.getOrInsert(key, []);
const operations = {
  begin: () => null,
  advertise: () => Number(port),
  enqueue: (key, value) => listOf(key).push(value),
  dequeue: (key) => listOf(key).shift() ?? null,
  drain: (key) => listOf(key).splice(0),
  book: (key) => listOf(key).push('sold') === 1,
  acquire: (key, owner) => listOf(key).length === 0 && listOf(key).push(owner) === 1,
  release: (key, owner) => listOf(key)[0] === owner && data.delete(key),
  txn: (key, steps) =>
    steps.map(([f, name, value]) => {
      const list = listOf(`${key} ${name}`);
      if (f === 'append') list.push(value);
      return [f, name, f === 'r' ? [...list] : value];
    }),
};

function perform(line) {
  const [f, key, value] = JSON.parse(line);
  return operations[f](key, value);
}

const journal = folder && `${folder}/journal`;
if (journal && existsSync(journal)) readFileSync(journal, 'utf8').split('\n').slice(0, -1).forEach(perform);

createServer({ noDelay: true }, (socket) => {
  createInterface({ input: socket })
    .on('error', () => socket.destroy())
    .on('line', (line) => {
      if (journal) appendFileSync(journal, `${line}\n`);
      socket.write(`${JSON.stringify(perform(line))}\n`);
    });
}).listen(Number(port), host);
