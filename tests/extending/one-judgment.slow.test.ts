import { describe, expect, it } from 'vitest';
import { checkIsolation, checkLinearizable, checkPromise, type HistoryEvent } from '../../checkers/library.js';
import { models } from '../../checkers/linearizable/models/index.js';
import { EXIT, Random, type Verdict } from '../../src/internal.js';
import { run } from '../support/command.js';
import { historyOf, SAMPLES } from '../support/sample-histories.js';

const VERDICTS = new Map<number, Verdict>([
  [EXIT.valid, true],
  [EXIT.invalid, false],
  [EXIT.unknown, 'unknown'],
]);

interface Stated {
  readonly model: string;
  readonly promise?: 'sequential' | 'serializable' | 'read-uncommitted';
  readonly initial?: unknown;
  readonly asRecorded?: boolean;
}

function byLibrary(events: readonly HistoryEvent[], { model, promise, ...stated }: Stated): Verdict {
  const options = { ...stated, allowUnknown: true };
  if (promise === 'sequential') return checkPromise(promise, events, options).valid;
  if (promise !== undefined) return checkIsolation(events, { ...options, promise, model: models[model] }).valid;
  return checkLinearizable(events, model, options).valid;
}

async function agreedVerdict(events: readonly HistoryEvent[], stated: Stated): Promise<Verdict> {
  const { model, promise, initial, asRecorded } = stated;
  const flags = [
    ...(promise === undefined ? [] : ['--promise', promise]),
    ...(initial === undefined ? [] : ['--init', JSON.stringify(initial)]),
    ...(asRecorded === true ? ['--as-recorded'] : []),
  ];
  const text = events.map((event) => `${JSON.stringify(event)}\n`).join('');
  const { code } = await run(['check', '-', '--model', model, ...flags], text);
  const verdict = byLibrary(events, stated);
  expect(VERDICTS.get(code), `${JSON.stringify(stated)}\n${text}`).toBe(verdict);
  return verdict;
}

/** A few calls one after another, each by a process of its own. Some results and outcomes are wrong or odd. */
function randomEvents(random: Random, hasTransactions: boolean): readonly HistoryEvent[] {
  return Array.from({ length: 1 + random.int(5) }, (_, process): readonly HistoryEvent[] => {
    const isWrite = random.int(2) === 0;
    const seen = random.pick([null, 0, process, process, 1 + random.int(4)]);
    const valueOf = (value: unknown) => (hasTransactions ? [[isWrite ? 'w' : 'r', 'x', value]] : value);
    const name = isWrite ? 'write' : 'read';
    const f = hasTransactions ? 'txn' : name;
    const argument = valueOf(isWrite ? process + 1 : null);
    const type = random.pick(['ok', 'ok', 'ok', 'fail', 'info'] as const);
    const error = random.pick([undefined, undefined, undefined, 'timeout', 'refused']);
    const value = type === 'ok' && !isWrite ? valueOf(seen) : argument;
    return [
      { process, type: 'invoke', f, value: argument },
      { process, type, f, value, error },
    ];
  }).flat();
}

describe('the command and the library', () => {
  it.each(Object.keys(models))('agree on the beginnings and the ends of the sample of %s', async (model) => {
    const sample = SAMPLES[model] ?? [];
    const verdicts: Verdict[] = [];
    for (const part of [sample, sample.slice(0, 1), sample.slice(1), sample.slice(-1)]) {
      const lines = historyOf(part).split('\n').slice(0, -1);
      const events = lines.map((line) => JSON.parse(line) as HistoryEvent);
      if (events.length > 0) verdicts.push(await agreedVerdict(events, { model }));
    }
    expect(verdicts[0]).toBe(true);
  });

  it.each<Stated>([
    { model: 'register' },
    { model: 'register', promise: 'sequential' },
    { model: 'multi-register' },
    { model: 'multi-register', promise: 'serializable' },
    { model: 'multi-register', promise: 'read-uncommitted' },
  ])('agree on random histories for %j', async (stated) => {
    const random = Random.fromSeed('one judgment');
    const verdicts = new Set<Verdict>();
    for (let round = 0; round < 80; round++) {
      const events = randomEvents(random, stated.model === 'multi-register');
      const answers = random.pick([{}, {}, { initial: null }, { asRecorded: true }]);
      verdicts.add(await agreedVerdict(events, { ...stated, ...answers }));
    }
    expect(verdicts.size).toBe(3);
  });
});
