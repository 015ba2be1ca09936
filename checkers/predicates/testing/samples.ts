/** Random small histories with range queries. Each transaction sees a random choice of the others. */
import { History, Random, tableOf, type Op, type OpTable } from '../../../src/internal.js';

export type Pair = readonly [id: number, bucket: number];
export type Range = readonly [from: number, to: number];
export type Step =
  | { readonly f: 'write'; readonly id: number; readonly bucket: number | null; readonly isInsert: boolean }
  | { readonly f: 'select' | 'delete-where'; readonly range: Range; readonly rows: readonly Pair[] };

export interface Txn {
  readonly steps: readonly Step[];
  readonly process: number;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly begins: number;
  readonly ends: number;
}

/** The first transaction inserts the initial rows. If `isTrusted`, it is an `init` that all others must see. */
export interface Sample {
  readonly txns: readonly Txn[];
  readonly isTrusted: boolean;
}

/** The row that a delete by a predicate can find. */
export const LONE: Pair = [21, 3];
const RANGES: readonly Range[] = [
  [1, 1],
  [2, 2],
  [1, 2],
  [2, 3],
];

const insert = (id: number, bucket: number): Step => ({ f: 'write', id, bucket, isInsert: true });

export function* samples(seed: number | string, count: number): Generator<Sample> {
  const random = Random.fromSeed(seed);
  for (let i = 0; i < count; i++) yield sampleOf(random);
}

function sampleOf(random: Random): Sample {
  const isTrusted = random.int(3) === 0;
  const plans = plansOf(random, isTrusted);
  // In half of the samples, the transactions begin so close together that most overlap.
  const spacing = random.int(2) === 0 ? 0.1 : 1;
  const timed = plans.map((steps, at): Txn => {
    const begins = at === 0 ? -2 : at * random.float() * spacing + at / 1000;
    const outcome = at === 0 || random.int(8) > 0 ? 'ok' : random.pick(['fail', 'info'] as const);
    const ends = at === 0 ? -1 : begins + random.pick([0.5, 2, 9]) * (0.01 + random.float());
    return { steps, process: 0, outcome, begins, ends };
  });
  const txns = withProcesses(timed, random).map((txn, at, all) => withResults(txn, at, all, random));
  return { txns, isTrusted };
}

/** Deals the changes of a few rows, and some queries, to two to four transactions. */
function plansOf(random: Random, isTrusted: boolean): readonly Step[][] {
  const first = isTrusted && random.int(2) === 0 ? [] : [insert(1, 1), insert(2, 2)];
  const others = Array.from({ length: 2 + random.int(3) }, (): Step[] => []);
  const writers = others.slice(0, 1 + random.int(others.length));
  const rows = 1 + random.int(4);
  for (let id = 3; id < 3 + rows; id++) {
    const bucket = 1 + random.int(2);
    const writer = writers[id % writers.length]!;
    const change = random.pick(['insert', 'insert', 'move', 'delete']);
    (change === 'insert' ? writer : first).push(insert(id, bucket));
    if (change !== 'insert')
      writer.push({ f: 'write', id, bucket: change === 'move' ? 3 - bucket : null, isInsert: false });
  }
  if (random.int(6) === 0) {
    const [inserter, deleter] = random.shuffle(others);
    inserter!.push(insert(LONE[0] - 1, 2), insert(...LONE));
    deleter!.push({ f: 'delete-where', range: [3, 3], rows: [] });
  }
  for (const steps of others) {
    for (let queries = random.pick([0, 1, 1, 2, 2]) || Number(steps.length === 0); queries > 0; queries--)
      steps.splice(random.int(steps.length + 1), 0, { f: 'select', range: random.pick(RANGES), rows: [] });
  }
  return [first, ...random.shuffle(others)];
}

/** A process may go on after a transaction with a known outcome. */
function withProcesses(txns: readonly Txn[], random: Random): readonly Txn[] {
  const placed = new Map<Txn, Txn>();
  const last: Txn[] = [];
  for (const txn of txns.toSorted((a, b) => a.begins - b.begins)) {
    const free = last.findIndex(({ ends, outcome }) => ends < txn.begins && outcome !== 'info' && random.int(2) === 0);
    const process = free < 0 ? last.length : free;
    last[process] = txn;
    placed.set(txn, { ...txn, process });
  }
  return txns.map((txn) => placed.get(txn)!);
}

function withResults(txn: Txn, at: number, all: readonly Txn[], random: Random): Txn {
  const drawView = (): readonly Txn[] => {
    const prefix = random.pick([at, at, 1 + random.int(Math.max(1, at))]);
    const isScattered = random.int(3) === 0;
    return all.filter((other, i) => {
      if (i === at || other.begins > txn.ends) return i !== at && random.int(40) === 0;
      if (i === 0) return random.int(25) > 0;
      if (other.outcome === 'fail') return random.int(6) === 0;
      return isScattered ? random.int(2) === 0 : i < prefix;
    });
  };
  const snapshot = drawView();
  const grain = random.pick(['transaction', 'transaction', 'transaction', 'query', 'query', 'row']);
  const steps = txn.steps.map((step, place): Step => {
    if (step.f === 'write') return step;
    const view = grain === 'transaction' ? snapshot : drawView();
    const mine = random.int(40) === 0 ? [] : txn.steps.slice(0, place);
    const ids = [
      ...new Set(all.flatMap(({ steps: each }) => each.flatMap((one) => (one.f === 'write' ? one.id : [])))),
    ];
    const rows = ids.flatMap((id): readonly Pair[] => {
      const seen = [...(grain === 'row' ? drawView() : view).flatMap((other) => other.steps), ...mine];
      const bucket = bucketAfter(seen, id, random);
      return bucket !== null && bucket >= step.range[0] && bucket <= step.range[1] ? [[id, bucket]] : [];
    });
    return { ...step, rows: step.f === 'select' && random.int(12) === 0 ? spoiled(rows, random) : rows };
  });
  return { ...txn, steps };
}

function bucketAfter(steps: readonly Step[], id: number, random: Random): number | null {
  if (id === LONE[0] && steps.some(({ f }) => f === 'delete-where') && random.int(4) > 0) return null;
  const writes = steps.flatMap((step) => (step.f === 'write' && step.id === id ? [step] : []));
  return (writes.find(({ isInsert }) => !isInsert) ?? writes[0])?.bucket ?? null;
}

function spoiled(rows: readonly Pair[], random: Random): readonly Pair[] {
  const at = random.int(Math.max(1, rows.length));
  const [id = 9, bucket = 1] = rows[at] ?? [];
  const extra: readonly Pair[] = [
    [id, bucket],
    [id, 3 - bucket],
    [9, 1],
  ];
  return random.int(2) === 0 ? rows.toSpliced(at, 1) : [...rows, random.pick(extra)];
}

export function eventsOf({ txns, isTrusted }: Sample): readonly Op[] {
  const events = txns.flatMap(({ steps, process, outcome, begins, ends }, at) => {
    const isInit = isTrusted && at === 0;
    const valueOf = (hasResults: boolean): unknown =>
      isInit ? steps.map((step) => stepValue(step, false).slice(1)) : steps.map((step) => stepValue(step, hasResults));
    const call = { process, f: isInit ? 'init' : 'rangeTxn' };
    return [
      { ...call, time: begins, type: 'invoke' as const, value: valueOf(false) },
      { ...call, time: ends, type: outcome, value: valueOf(outcome === 'ok') },
    ];
  });
  return events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index, time: index }));
}

function stepValue(step: Step, hasResult: boolean): readonly unknown[] {
  if (step.f !== 'write')
    return [step.f, step.range, hasResult ? (step.f === 'select' ? step.rows : step.rows.length) : null];
  if (step.bucket === null) return ['delete', step.id, null];
  return [step.isInsert ? 'insert' : 'update', step.id, step.bucket];
}

export function tableIn(events: readonly Op[]): OpTable {
  return tableOf(History.from(events).clientOperations());
}
