// V8 compiles a function when it is first called. This program checks some small histories with the scripts of
// dist/quick, and then stores the compiled code.
const { mkdtempSync, rmSync, writeFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { setFlagsFromString } = require('node:v8');
const { loadQuickCheck, writeCaches } = require('../bin/quick-scripts.js');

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

/**
 * A history in which each operation overlaps the next. It ends with a failure and an unknown outcome. It is valid
 * unless `isStale` gives a late read the result of the first one.
 */
function historyOf(model, keys, isStale) {
  const operations = Array.from({ length: 40 }, (_, n) =>
    ROUNDS[model](n + 1).map((step) => [n % keys, ...step]),
  ).flat();
  if (isStale) operations.splice(-4, 0, operations[1]);
  const event = (i, type) => {
    const [key, f, argument, result = argument] = operations[i];
    return { process: i % 2, type, f, ...(keys > 1 && { key }), value: type === 'ok' ? result : argument };
  };
  const outcomeOf = (i) => ['info', 'fail'][operations.length - 1 - i] ?? 'ok';
  return [
    event(0, 'invoke'),
    ...operations.flatMap((_, i) => [...(i + 1 in operations ? [event(i + 1, 'invoke')] : []), event(i, outcomeOf(i))]),
  ].map((fields, index) => ({ index, time: 1000 * index, ...fields }));
}

const ednOf = (value) =>
  Array.isArray(value) ? `[${value.join(' ')}]` : typeof value === 'string' ? `:${value}` : (value ?? 'nil');
const FORMATS = {
  ndjson: (event) => JSON.stringify(event),
  edn: (event) =>
    `{${Object.entries(event)
      .map(([name, value]) => `:${name} ${ednOf(value)}`)
      .join(', ')}}`,
};

/** Writes a history, and returns the command line that checks it. */
function commandFor(model, format, keys, isStale = false) {
  writeFileSync(`history.${format}`, `${historyOf(model, keys, isStale).map(FORMATS[format]).join('\n')}\n`);
  return ['check', `history.${format}`, '--model', model];
}

/** A history with one record for each operation, too long for the plain search, and a user's model for it. */
function commandOfOwnModel(isWrong) {
  const recordOf = (_, n) => ({
    f: 'put',
    value: { n },
    start: 2 * n,
    ...(n % 9 > 0 && { result: { n }, end: 2 * n + 3 }),
  });
  const records = Array.from({ length: 600 }, recordOf);
  if (isWrong) records[500].result = { n: 3 };
  writeFileSync('records.ndjson', `${records.map(FORMATS.ndjson).join('\n')}\n`);
  writeFileSync(
    'model.mjs',
    `import { defineModel } from 'faultline';
    const apply = (state, { argument }) => ({ state: argument, result: state.n < argument.n ? argument : null });
    export const model = defineModel({ name: 'own', operations: { put: '' }, init: () => ({ n: -1 }), apply });`,
  );
  return ['check', 'records.ndjson', '--model', 'model.mjs'];
}

async function warmUp() {
  const { main, preloadModel, runProcess, suffices } = loadQuickCheck();
  const context = { out() {}, err: (text) => process.stderr.write(text), environment: {}, columns: 100, signal: {} };
  const check = async (argv) => {
    await preloadModel(argv, (url) => import(url));
    const code = await main(argv, context);
    if (code > 2) throw new Error(`${argv.join(' ')} exited with ${code}`);
  };
  for (const model of Object.keys(ROUNDS))
    for (const format of Object.keys(FORMATS)) for (const keys of [1, 3]) await check(commandFor(model, format, keys));
  await check(commandFor('register', 'ndjson', 1, true));
  for (const isWrong of [false, true]) await check(commandOfOwnModel(isWrong));
  process.argv.splice(1, Infinity, join(__dirname, '../bin/faultline.js'), ...commandFor('register', 'ndjson', 1));
  suffices(process.argv.slice(2), {});
  await runProcess({ mayBlock: true });
}

const folder = mkdtempSync(join(tmpdir(), 'faultline-build-'));
process.chdir(folder);
// The cache would mark each function that became hot here, and V8 would make machine code for it in every check.
setFlagsFromString('--no-sparkplug');
// V8 drops the code of functions that have not run for a while, and each check would then parse the whole script.
setFlagsFromString('--no-flush-bytecode');
process.on('exit', () => {
  process.chdir(__dirname);
  rmSync(folder, { recursive: true });
  setFlagsFromString('--sparkplug');
  setFlagsFromString('--flush-bytecode');
  writeCaches();
});
warmUp();
