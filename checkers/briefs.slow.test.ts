import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Op } from '../src/internal.js';
import { BOTH_TIERS, cases } from '../tests/support/long-runs.js';
import { LEVELS } from './consistency/index.js';
import { weakHistories } from './consistency/testing/machines.js';
import { models } from './linearizable/index.js';
import { checkLinearizable } from './library.js';
import {
  counterMachine,
  historyOf,
  listMachine,
  operationsOf,
  registerMachine,
  type Machine,
} from './testing/arbitrary.js';
import { findingsOf, parseCalls } from './testing/findings.js';
import * as machines from './testing/machines.js';
import { priorityQueueMachine, stackMachine } from './testing/stack-machines.js';

/** At least one history for every kind of finding, with its sentence. */
const EXAMPLES = [
  ...readFileSync(new URL('testing/briefs.txt', import.meta.url), 'utf8').matchAll(
    /^(.+) \| (.+) \| (.+)\n {2}(.+)$/gm,
  ),
].map(([, name = '', kind = '', calls = '', brief = '']) => ({ name, kind, calls, brief, ...parseCalls(calls) }));

const SIZE = { maxOps: 10, processes: 3, edited: true };
const broken = <S>(machine: Machine<S>): fc.Arbitrary<readonly Op[]> =>
  fc.oneof(historyOf(machine, SIZE), machines.wildHistoryOf(machine, SIZE));
const registers = fc.oneof(broken(registerMachine('unique')), broken(registerMachine('small')));
const sessions = fc.constantFrom('unique', 'small').chain((values) => weakHistories({ ...SIZE, keys: 2, values }));

const HISTORIES: Readonly<Record<string, fc.Arbitrary<readonly Op[]>>> = {
  register: registers.map((ops) => ops.filter(({ f }) => f !== 'cas')),
  'cas-register': registers,
  'append-string': broken(machines.stringMachine),
  kv: broken(machines.stringMachine),
  'append-list': broken(listMachine),
  counter: broken(counterMachine(fc.integer({ min: -1, max: 3 }))),
  'grow-only-counter': broken(counterMachine(fc.constant(2))),
  'fifo-queue': broken(machines.queueMachine('unique')),
  'unordered-queue': broken(machines.bagMachine('repeated')),
  set: fc.oneof(broken(machines.readSetMachine), broken(machines.memberSetMachine)),
  mutex: broken(machines.mutexMachine),
  'owner-mutex': broken(machines.ownerMachine),
  'fenced-mutex': broken(machines.fencedMachine('named')),
  'unique-ids': broken(machines.idMachine),
  'multi-register': historyOf(machines.txnMachine, SIZE),
  'list-append': historyOf(machines.listTxnMachine, SIZE),
  consensus: broken(machines.consensusMachine),
  stack: broken(stackMachine()),
  'priority-queue': broken(priorityQueueMachine('numbers')),
  append: broken(listMachine),
  lost: broken(listMachine),
  ...Object.fromEntries(LEVELS.map((level) => [level, sessions])),
};

const PADDING = fc.string({ unit: fc.constantFrom('a', '\n', '😀', '{0}', '$&', '"'), minLength: 150 });

/** Makes every number in a value huge. It becomes a long string, unless the model does arithmetic with it. */
function inflate(name: string, value: unknown, padding: string): unknown {
  if (Array.isArray(value)) return value.map((part) => inflate(name, part, padding));
  if (typeof value === 'string' && /kv|string/.test(name)) return value.replace(/./g, (letter) => letter + padding);
  if (typeof value !== 'number') return value;
  return /counter|fenced|priority/.test(name) ? value * 1e13 : `${value}${padding}`;
}

function inflated(name: string, ops: readonly Op[], padding: string): readonly Op[] {
  const echoes = operationsOf(ops.map((op, index) => ({ ...op, index }))).every(
    ({ invoke, completion }) => invoke.f !== 'append' || completion?.type !== 'ok' || completion.value === invoke.value,
  );
  return ops.map((op, index) => ({
    ...op,
    index,
    key: `${op.key ?? ''}${padding}`,
    node: padding,
    value: op.f === 'append' && op.type === 'ok' && !echoes ? op.value : inflate(name, op.value, padding),
  }));
}

/** The same history with other event and process numbers. */
function renumbered(ops: readonly Op[]): readonly Op[] {
  const note = { time: 0, process: 'monitor', type: 'info', f: 'note', value: null } as const;
  return [note, ...ops.map((op) => ({ ...op, process: Number(op.process) + 700 }))].map((op, index) => ({
    ...op,
    index,
  }));
}

describe('the brief of a finding', () => {
  it.each(EXAMPLES)('$name: $calls', async ({ name, ops, initial, kind, brief }) => {
    expect((await findingsOf(name, ops, initial))[0]).toMatchObject({ kind, brief });
  });

  it('is a sentence of at most 120 characters for every kind, without events or processes', BOTH_TIERS, async () => {
    expect(Object.keys(HISTORIES)).toEqual(expect.arrayContaining(Object.keys(models)));
    const reached = new Set<string>();
    const drawn = Object.entries(HISTORIES).flatMap(([name, histories]) =>
      fc.sample(histories, { seed: 1, numRuns: cases(40) }).map((ops) => ({ name, ops, initial: undefined })),
    );
    const paddings = fc.sample(PADDING, { seed: 1, numRuns: 20 });
    for (const [i, { name, ops, initial }] of [...EXAMPLES, ...drawn].entries()) {
      const padding = paddings[i % paddings.length] ?? '';
      const [huge, start] = [inflated(name, ops, padding), inflate(name, initial, padding)];
      const findings = await findingsOf(name, huge, start);
      if (findings.length === 0) continue;
      for (const { kind, brief = '' } of findings) {
        reached.add(kind);
        expect(brief.length, brief).toBeLessThanOrEqual(120);
        expect(brief).toMatch(/^[A-Z].*[^…][.?]$/);
        expect(brief).not.toMatch(/#|process|undefined|\{[a-z ]+\}|\p{Surrogate}| … /u);
      }
      const again = await findingsOf(name, renumbered(huge), start);
      expect(again.map(({ brief }) => brief)).toEqual(findings.map(({ brief }) => brief));
    }
    expect(reached).toEqual(new Set(EXAMPLES.map(({ kind }) => kind)));
    expect(reached.size).toBeGreaterThan(50);
  });

  const stale = parseCalls('write 22; read = null').ops;

  it.each([
    [undefined, undefined, 'The system returned null, although 22 had been written.'],
    ['2', 3, 'Node "2" returned null for key 3, although 22 had been written.'],
    ['n4', '{0} $&', 'n4 returned null for key "{0} $&", although 22 had been written.'],
    [
      'n4',
      `users/${'0'.repeat(500)}/name`,
      'n4 returned null for users/00000000000000…00000000000000/name, although 22 had been written.',
    ],
  ])('names the node and the key if there are any (%#)', (node, key, brief) => {
    const { anomalies, explained } = checkLinearizable(
      stale.map((op) => ({ ...op, node, key })),
      'register',
    );
    expect([anomalies[0]?.brief, explained[0]?.brief]).toEqual([brief, brief]);
  });
});
