import { expect, it } from 'vitest';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { scratchFolder } from '../support/command.js';
import { planRun, useCode } from '../support/implied-target.js';

const { file } = scratchFolder();
const REGISTER = 'export const start = () => ["db"], read = () => null, write = () => {}, deleteKey = () => {};';
const BOTH = `${REGISTER} export const txn = () => [];`;
const LEVEL = "export const promise = 'serializable';";
let files = 0;

async function planOf(source: string, flags: Record<string, unknown> = {}, number = 0) {
  const client = file(`client${files++}.mjs`, source);
  await useCode({ client });
  return planRun(parseFlags(TEST_OPTIONS, { client, system: `client${files - 1}`, ...flags }), 1, number);
}

it.each<[string, Record<string, unknown>, string]>([
  ['', {}, 'register'],
  ["export const promise = 'snapshot-isolation';", {}, 'list-append'],
  ["export const promise = { register: 'sequential', 'list-append': 'serializable' };", {}, 'list-append'],
  ["export const promise = { register: 'sequential' };", {}, 'register'],
  ["export const promise = 'monotonic-reads';", {}, 'register'],
  [LEVEL, { workload: 'register' }, 'register'],
  ['', { promise: 'sequential' }, 'register'],
  ['export const append = { read, append: write };', { promise: 'eventual' }, 'append'],
])('a file with registers, txn and %j starts under %j with %s', async (more, flags, workload) => {
  expect(await planOf(BOTH + more, flags)).toMatchObject({ workload });
});

it('gives the second run to the registers', async () => {
  expect(await planOf(BOTH + LEVEL, {}, 1)).toMatchObject({ workload: 'register' });
});

const SIZED = 'export const valueBytes = 5000;';

it.each<[string, Record<string, unknown>, string | undefined]>([
  [BOTH + LEVEL + SIZED, {}, 'The client also has register, which this run did not test; use --workload register.'],
  [
    BOTH + SIZED,
    { workload: 'register' },
    'The client also has list-append, which this run did not test; use --workload list-append.',
  ],
  [REGISTER, {}, 'All values were small numbers; to test large ones, export valueBytes.'],
  [REGISTER + SIZED, {}, undefined],
])('a valid run names what it has left untested %#', async (source, flags, note) => {
  expect((await planOf(source, flags)).untestedNote).toBe(note);
});
