// V8 compiles a function when it is first called. This program checks some small histories with the scripts of
// dist/quick, and then stores the compiled code.
const { mkdtempSync, rmSync, writeFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { loadQuickCheck, writeCaches } = require('./bin/quick-scripts.js');

/** For each model, operations that take effect in this order: the function, its argument and its result. */
const ROUNDS = {
  register: (n) => [
    ['write', n],
    ['read', null, n],
  ],
  'cas-register': (n) => [
    ['write', n % 3],
    ['cas', [n % 3, 3]],
    ['read', null, 3],
  ],
  set: (n) => [
    ['add', n, true],
    ['contains', n, true],
    ['remove', n, true],
  ],
  'fifo-queue': (n) => [
    ['enqueue', n],
    ['dequeue', null, n],
  ],
};

/** A valid history in which each operation overlaps the next. The last one has an unknown outcome. */
function historyOf(model, keys) {
  const operations = Array.from({ length: 40 }, (_, n) =>
    ROUNDS[model](n + 1).map((step) => [n % keys, ...step]),
  ).flat();
  const event = (i, type) => {
    const [key, f, argument, result = argument] = operations[i];
    return { process: i % 2, type, f, ...(keys > 1 && { key }), value: type === 'ok' ? result : argument };
  };
  return [
    ...operations.flatMap((_, i) => [event(i, 'invoke'), ...(i > 0 ? [event(i - 1, 'ok')] : [])]),
    event(operations.length - 1, 'info'),
  ].map((fields, index) => ({ index, time: 1000 * index, ...fields }));
}

const FORMATS = {
  ndjson: (event) => JSON.stringify(event),
  edn: (event) =>
    JSON.stringify(event)
      .replace(/"(\w+)":?/g, ' :$1 ')
      .replaceAll('null', 'nil')
      .replace(/ ?,/g, ', ')
      .replace('{ ', '{')
      .replace(/ +/g, ' '),
};

const folder = mkdtempSync(join(tmpdir(), 'faultline-build-'));
process.on('exit', () => {
  rmSync(folder, { recursive: true });
  writeCaches();
});

/** Writes a history, and returns the command line that checks it. */
function commandFor(model, keys, format) {
  const file = join(folder, `history.${format}`);
  writeFileSync(file, `${historyOf(model, keys).map(FORMATS[format]).join('\n')}\n`);
  return ['check', file, '--model', model];
}

async function warmUp() {
  const { main, runProcess, suffices } = loadQuickCheck();
  const context = { out() {}, err: (text) => process.stderr.write(text), environment: {}, columns: 100, signal: {} };
  for (const model of Object.keys(ROUNDS))
    for (const keys of [1, 3])
      for (const format of Object.keys(FORMATS)) {
        const code = await main(commandFor(model, keys, format), context);
        if (code > 2) throw new Error(`the check of a ${model} in ${format} exited with ${code}`);
      }
  process.argv.splice(1, Infinity, join(__dirname, 'bin/faultline.js'), ...commandFor('register', 1, 'ndjson'));
  suffices(process.argv.slice(2), {});
  await runProcess({ mayBlock: true });
}

warmUp();
