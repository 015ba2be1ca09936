/**
 * Random small histories with their verdicts by brute force.
 *
 * Most combinations of verdicts are too rare to be drawn. So the histories are kept by their combination, and most
 * new ones are small changes to a history of a combination that is picked evenly.
 */
import { Random } from '../../../src/internal.js';
import { ISOLATION_LEVELS } from '../levels.js';
import { bruteForce, type Verdicts } from './brute-force.js';
import { invocationOf, type Event, type Sample, type Step } from './steps.js';

const QUIRKS = ['garbage', 'twice', 'swapped', 'gap', 'torn', 'forgets', 'early'] as const;

interface StepPlan {
  readonly writes: boolean;
  readonly key: number;
  /** How many versions a read lags, or looks ahead if negative. */
  readonly lag: number;
  /** How a read is spoiled. An `early` write goes before the previous one. */
  readonly quirk: (typeof QUIRKS)[number] | undefined;
}

interface TxnPlan {
  readonly steps: readonly StepPlan[];
  readonly group: string | undefined;
  readonly process: number;
  /** When it begins and how long it takes. The n-th transaction of a plan takes effect at time n. */
  readonly begins: number;
  readonly takes: number;
  readonly outcome: 'ok' | 'fail' | 'info' | 'open';
  readonly isApplied: boolean;
}

interface Plan {
  readonly hasLists: boolean;
  readonly keys: number;
  readonly txns: readonly TxnPlan[];
}

export interface Judged extends Sample {
  readonly verdicts: Verdicts;
}

export function* smallHistories(seed: number | string, count: number, maxSize = 6): Generator<Judged> {
  const random = Random.fromSeed(seed);
  const byVerdicts = new Map<string, Plan[]>();
  const families: Plan[][] = [];
  for (let i = 0; i < count; i++) {
    const isNew = i < 100 || random.int(4) === 0;
    let plan = isNew ? random.pick([newPlan, newRing])(random, maxSize) : random.pick(random.pick(families));
    do plan = changed(plan, random, maxSize);
    while (random.int(2) === 0);
    const sample = sampleOf(plan);
    const verdicts = bruteForce(sample);
    const name = [plan.hasLists, ...ISOLATION_LEVELS.map((level) => verdicts[level])].join();
    const family = byVerdicts.get(name) ?? [];
    if (family.length === 0) families.push(family);
    byVerdicts.set(name, family);
    family[family.length < 8 ? family.length : random.int(8)] = plan;
    yield { ...sample, verdicts };
  }
}

function newStep(random: Random, keys: number, writes = random.int(2) === 0): StepPlan {
  const quirk = random.int(40) === 0 ? random.pick(QUIRKS) : undefined;
  return { writes, key: random.int(keys), lag: random.pick([0, 0, 0, 0, 1, 1, 2, 9]), quirk };
}

function newTxn(random: Random, keys: number, at: number): TxnPlan {
  const shape = random.int(4);
  const steps = Array.from({ length: 1 + random.int(3) }, () =>
    newStep(random, keys, shape < 2 ? shape === 0 : undefined),
  );
  const outcome = random.int(6) > 0 ? 'ok' : random.pick(['fail', 'info', 'info', 'open'] as const);
  return {
    steps,
    group: undefined,
    process: random.int(4),
    begins: at - random.pick([0.3, 1, 3, 6]) * random.float(),
    takes: random.pick([0.5, 2, 8]) * random.float(),
    outcome,
    isApplied: outcome === 'ok' || random.int(outcome === 'fail' ? 6 : 2) === 0,
  };
}

function newPlan(random: Random, maxSize: number): Plan {
  const keys = random.pick([1, 2, 2, 2, 3, 3, 4]);
  const txns = Array.from({ length: 2 + random.int(maxSize - 1) }, (_, at) => newTxn(random, keys, at));
  return { hasLists: random.int(2) === 0, keys, txns };
}

/** Transactions that each depend on the one before, and the first on the last, mostly through keys of their own. */
function newRing(random: Random, maxSize: number): Plan {
  const keys = 3 + random.int(maxSize - 2);
  const steps = Array.from({ length: keys }, (): StepPlan[] => []);
  const alternates = random.int(3) === 0;
  steps.forEach((from, key) => {
    const to = steps[(key + 1) % keys] as StepPlan[];
    const why = alternates ? (key % 2 === 0 ? 'rw' : 'wr') : random.pick(['ww', 'wr', 'rw', 'rw']);
    from.push({ writes: why !== 'rw', key, lag: 9, quirk: undefined });
    to.push({ writes: why !== 'wr', key, lag: -9, quirk: undefined });
  });
  const txns = steps.map((ring, at): TxnPlan => {
    return { ...newTxn(random, keys, at), steps: random.shuffle(ring), outcome: 'ok', isApplied: true };
  });
  return { hasLists: random.int(2) === 0, keys, txns };
}

function changed(plan: Plan, random: Random, maxSize: number): Plan {
  const txns = [...plan.txns];
  const at = random.int(txns.length);
  const txn = txns[at] as TxnPlan;
  const other = newTxn(random, plan.keys, random.int(txns.length));
  const steps = [...txn.steps];
  const place = random.int(steps.length);
  const step = steps[place] as StepPlan;
  const edit = (changes: Partial<TxnPlan>): unknown => (txns[at] = { ...txn, ...changes });
  const splice = (removed: number, ...added: StepPlan[]): unknown =>
    steps.splice(place, removed, ...added) && steps.length > 0 && steps.length <= 5 && edit({ steps });
  const changes = [
    () => txns.length < maxSize && txns.splice(random.int(txns.length + 1), 0, other),
    () => txns.length > 2 && txns.splice(at, 1),
    () => txns.splice(random.int(txns.length), 0, ...txns.splice(at, 1)),
    () => edit({ process: other.process }),
    () => edit({ begins: other.begins, takes: other.takes }),
    () => edit({ process: random.pick(txns).process, begins: txns.length * random.float(), takes: 0.1 }),
    () => edit({ outcome: other.outcome, isApplied: other.isApplied }),
    () => edit({ steps: random.shuffle(steps) }),
    () => edit({ group: random.int(4) === 0 ? 'g' : undefined }),
    () => splice(0, newStep(random, plan.keys)),
    () => splice(1, step, newStep(random, plan.keys)),
    () => splice(1, newStep(random, plan.keys)),
    () => splice(1),
    () => splice(1, { ...step, lag: random.pick([-1, 0, 0, 1, 1, 2]) }),
    () => splice(1, { ...step, quirk: random.int(2) === 0 ? random.pick(QUIRKS) : undefined }),
  ];
  random.pick(changes)();
  return { ...plan, txns, hasLists: plan.hasLists !== (random.int(12) === 0) };
}

function sampleOf({ hasLists, txns }: Plan): Sample {
  // The writes that were applied to each key, in order. A value tells its transaction and step.
  const valueAt = (txn: number, step: number): number => 10 * (txn + 1) + step;
  const ownerOf = (value: number): number => Math.floor(value / 10) - 1;
  const applied = new Map<string, number[]>();
  txns.forEach(({ steps, group, isApplied }, t) =>
    steps.forEach(({ writes, key, quirk }, s) => {
      const list = applied.get(`${group}/${key}`) ?? [];
      applied.set(`${group}/${key}`, list);
      if (writes && isApplied) list.splice(quirk === 'early' ? -1 : list.length, 0, valueAt(t, s));
    }),
  );

  const stepsOf = ({ steps, group }: TxnPlan, t: number): readonly Step[] =>
    steps.map(({ writes, key, lag, quirk }, s): Step => {
      if (writes) return [hasLists ? 'append' : 'w', key, valueAt(t, s)];
      const all = applied.get(`${group}/${key}`) ?? [];
      const ends = all.flatMap((value, i) => (ownerOf(value) === ownerOf(all[i + 1] ?? 0) ? [] : [i + 1]));
      const current = ends.filter((end) => ownerOf(all[end - 1] ?? 0) < t).length;
      const pending = steps.slice(0, s).findLastIndex((step) => step.writes && step.key === key);
      const end =
        pending >= 0 && quirk !== 'forgets'
          ? all.indexOf(valueAt(t, pending)) + 1
          : (ends[Math.min(ends.length, current - lag) - 1] ?? 0);
      const list = spoiled(all.slice(0, end), quirk);
      return ['r', key, hasLists ? list : (list.at(-1) ?? null)];
    });

  const moments = txns
    .flatMap((txn, t) => [
      { txn, t, time: txn.begins, isStart: true },
      { txn, t, time: txn.begins + txn.takes, isStart: false },
    ])
    .sort((a, b) => a.time - b.time);
  const busy = new Set<number>();
  const processes: number[] = [];
  const events = moments.flatMap(({ txn, t, isStart }): readonly Event[] => {
    const process = (processes[t] ??= busy.has(txn.process) ? 10 + t : txn.process);
    if (isStart) busy.add(process);
    else if (txn.outcome === 'ok' || txn.outcome === 'fail') busy.delete(process);
    const type = isStart ? 'invoke' : txn.outcome;
    if (type === 'open') return [];
    const value = type === 'ok' ? stepsOf(txn, t) : invocationOf(stepsOf(txn, t));
    return [{ process, type, value, ...(txn.group !== undefined && { key: txn.group }) }];
  });
  return { hasLists, events };
}

function spoiled(list: readonly number[], quirk: StepPlan['quirk']): readonly number[] {
  if (quirk === 'garbage') return [...list, 7];
  if (quirk === 'twice') return [...list, ...list.slice(-1)];
  if (quirk === 'swapped') return [...list.slice(0, -2), ...list.slice(-2).reverse()];
  if (quirk === 'gap') return list.slice(1);
  return quirk === 'torn' ? list.slice(0, -1) : list;
}
