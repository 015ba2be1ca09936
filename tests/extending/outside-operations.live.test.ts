import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { startStore } from '../../targets/client-file/testing/store.js';
import { changesData, EXIT, isClientOp, type Op } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

const DESCRIPTION = `
  readOnly: ['balance'],
  forms: { balance: { parameters: ['key'], result: 'number' }, transfer: { result: 'ignored' } },
  trial: [
    { f: 'transfer', value: 10 },
    { f: 'transfer', value: -3 },
    { f: 'balance', value: null, expected: [7], when: 'after two transfers', hint: 'Add up all transfers.' },
  ],`;

const pluginWith = (description: string): string => `
  import { defineModel, defineWorkload, gen } from 'faultline';
  const account = defineModel({
    name: 'account',
    operations: { balance: 'null -> the balance, or null', transfer: 'an amount -> the same' },
    init: () => 0,
    apply: (sum, { f, argument }) =>
      f === 'balance' ? { state: sum, result: sum || null } : { state: sum + argument, result: argument },
  });
  const balance = { f: 'balance', key: 'a' };
  export default defineWorkload({
    name: 'bank',
    description: 'Transfers money.',
    operations: account.operations,
    generator: () => gen.repeat((context) => (context.draw(0) < 0.5 ? balance : { f: 'transfer', key: 'a', value: 1 })),
    final: () => gen.eachThread(gen.untilOk(gen.repeat(balance))),
    checkers: [{ checker: 'linearizable', options: { model: account } }],
    ${description}
  });`;
const [described, bare] = [file('bank.mjs', pluginWith(DESCRIPTION)), file('bare.mjs', pluginWith(''))];
/** Its checker has no `stands`, and complains about any history that lacks the final phase. */
const withOwnChecker = file(
  'own-checker.mjs',
  pluginWith(`checkers: [{
    name: 'covered', description: 'No balance exceeds the transfers.', judges: 'safety',
    async check(history) {
      const anomalies = [];
      let sum = 0;
      for (const { type, f, value, index } of history.ops) {
        if (type === 'invoke' && f === 'transfer') sum += value;
        if (type === 'ok' && f === 'balance' && value > sum)
          anomalies.push({ kind: 'excess', message: 'A balance is too high.', ops: [index] });
      }
      if (!history.ops.some(({ f, value }) => f === 'phase' && value === 'final'))
        anomalies.push({ kind: 'unread', message: 'There is no final balance.', ops: [] });
      return { valid: anomalies.length === 0, summary: anomalies.length + ' findings', anomalies };
    },
  }],`),
);

const CLIENT = `
  const url = ({ host, port }, key) => 'http://' + host + ':' + port + '/' + key;
  const send = (node, key, amount) => fetch(url(node, key), { method: 'PATCH', body: String(amount) });
  const amounts = async (node, key) => (await (await fetch(url(node, key))).text()).split(',');
  const sum = async (node, key) => (await amounts(node, key)).reduce((total, n) => total + Number(n), 0);
  export const transfer = async (node, key, amount) => void (await send(node, key, amount));`;

/** The flags for two servers that share their data. */
async function target(name: string, source: string, plugin = described): Promise<readonly string[]> {
  const first = await startStore();
  const at = [first, await startStore(first.data)].map(({ host, port }) => `${host}:${port}`).join();
  return ['--plugin', plugin, '--at', at, '--client', file(`${name}.mjs`, CLIENT + source)];
}

it("sends a plug-in's reads to replicas, and stores which operations they are", async () => {
  const source = `export const balance = async (node, key) => String(await sum(node, key));
    export const primary = 'n1', promise = 'linearizable';`;
  const results = join(folder, 'results');
  const ran = await faultline('test', ...(await target('good', source)), '--time', '1s', '--results', results);
  expect(ran.exitCode, ran.stdout + ran.stderr).toBe(0);

  const stored = join(results, 'latest', 'history.ndjson');
  const copy = await faultline('convert', stored, '--to', 'ndjson');
  for (const text of [readFileSync(stored, 'utf8'), copy.stdout]) {
    const ops = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Op);
    const answers = ops.filter((op) => isClientOp(op) && op.type === 'ok');
    expect(new Set(answers.map((op) => `${op.f} ${changesData(op) ? 'writes' : 'reads'} at ${op.node}`))).toEqual(
      new Set(['balance reads at n1', 'balance reads at n2', 'transfer writes at n1']),
    );
  }
});

it.each([
  [
    'wrong',
    'export const balance = async (node, key) => amounts(node, key).then(() => ({ total: 7 }));',
    'balance returned { total } instead of a number',
  ],
  [
    'careless',
    `import { AsyncLocalStorage } from 'node:async_hooks';
    const unseen = AsyncLocalStorage.snapshot();
    export const balance = (node, key) => unseen(sum, node, key).catch(() => null);`,
    'balance hides errors',
  ],
])("doctor tries a %s client with the plug-in's trial", async (name, source, text) => {
  const { stdout, stderr, exitCode } = await faultline('doctor', ...(await target(name, source)));
  expect(`${stdout} ${stderr}`.replace(/\s+/g, ' ')).toContain(text);
  expect(exitCode).toBe(1);
});

describe('a workload without a trial', () => {
  const EXACT = 'export const balance = async (node, key) => (await sum(node, key)) || null;';
  const DOUBLED = 'export const balance = async (node, key) => 2 * (await sum(node, key)) || null;';
  // The bare workload records each result as it is.
  const WITH_RESULT = `const echoing = (node, key, amount) => transfer(node, key, amount).then(() => amount);
    export default { bank: { balance, transfer: echoing } };`;
  const test = async (name: string, source: string, plugin = bare) => {
    const flags = await target(name, `${source}${WITH_RESULT}`, plugin);
    const { stdout, stderr, exitCode } = await faultline(
      'test',
      ...flags,
      '--time',
      '1s',
      '--results',
      join(folder, name),
    );
    return { exitCode, output: `${stdout} ${stderr}`.replace(/\s+/g, ' '), flags };
  };

  it('lets a correct client pass', async () => {
    const { exitCode, output, flags } = await test('exact', EXACT);
    expect(exitCode, output).toBe(EXIT.valid);
    expect((await faultline('doctor', ...flags)).exitCode).toBe(0);
  });

  it('refuses a client whose first results are wrong, and so does doctor', async () => {
    const { exitCode, output, flags } = await test('doubled', DOUBLED);
    expect(output).toContain('in the trial, with one call at a time and no faults');
    expect(exitCode).toBe(EXIT.usage);
    expect((await faultline('doctor', ...flags)).stdout).toMatch(/FAILED +answers/);
  });

  it.each([
    ['throwing', "Promise.reject(new Error('no table'))", 'balance failed every time: no table'],
    ['misspelled', 'node.balanceOf(key)', 'balance: node.balanceOf is not a function (misspelled.mjs:'],
  ])('refuses a %s operation that never succeeds', async (name, call, message) => {
    const source = `export const balance = async (node, key) => ${call}; export const recoveryMs = 500;`;
    const { exitCode, output } = await test(name, source);
    expect(output).toContain(message);
    expect(exitCode).toBe(EXIT.usage);
  });

  it('blames the server if the client is trusted', async () => {
    const { exitCode, output } = await test('trusted', `${DOUBLED} export const trustClient = true;`);
    expect(exitCode, output).toBe(EXIT.invalid);
  });

  it('asks about the client if only the final check can confirm the finding', async () => {
    const { exitCode, output } = await test('doubted', DOUBLED, withOwnChecker);
    expect(output).toContain('Is the client right?');
    expect(exitCode).toBe(EXIT.unknown);
  });

  it('counts no finding of the trial that later operations undo', async () => {
    const { exitCode, output } = await test('undone', EXACT, withOwnChecker);
    expect(exitCode, output).toBe(EXIT.valid);
  });
});
