import { canonical, type Anomaly, type Operation, type OpTable } from '../../src/internal.js';
import { initialStates } from './initial-states.js';
import { hasKey, outermost, renamed, withKeys, type Rewrite } from './rewrites.js';

/** What the user may have meant by an invalid history. It is suggested only if it removes the violation. */
export interface Guess {
  readonly question: string;
  readonly model?: string;
  /** A `value` of undefined selects the model's default initial state. */
  readonly init?: { readonly value: unknown };
  readonly keyed?: true;
  readonly rewrite?: Rewrite;
  /** What to change in the history, if no option does what `rewrite` does. */
  readonly edit?: string;
}

/** A history of up to WHOLE operations is sampled whole. A longer one is cut to its first PART. */
const WHOLE = 20_000;
const PART = 2000;
/** With fewer removals, another order could fit by chance. */
const MIN_REMOVALS = 3;

/** The insertion and the removal of each model that hands out its elements in some order. */
const ORDERS: Readonly<Record<string, readonly [string, string, string]>> = {
  'fifo-queue': ['enqueue', 'dequeue', 'oldest'],
  stack: ['push', 'pop', 'newest'],
  'priority-queue': ['insert', 'extract-min', 'smallest'],
};

/**
 * Samples the start of a history, and the start of a finding's key. A misunderstanding affects the whole history, so it
 * shows there. What ends after the cut is left open, because it may have seen operations that are not in the sample.
 */
export function sampleOf(
  table: OpTable,
  finding?: Pick<Anomaly, 'ops'>,
  at = (row: number) => table.operation(row),
): Operation[] {
  const { size, key, invoked, completed } = table;
  if (size <= WHOLE) return Array.from(table.f, (_, row) => at(row));
  const event = finding?.ops.at(-1) ?? -2;
  const affected = key[Math.max(invoked.indexOf(event), completed.indexOf(event))];
  const rows = Array.from({ length: PART }, (_, row) => row);
  let count = rows.filter((row) => key[row] === affected).length;
  let next = PART;
  for (; affected !== undefined && next < size && count < PART; next++) {
    if (key[next] !== affected) continue;
    rows.push(next);
    count++;
  }
  return rows.map((row) => {
    const cut = invoked[key[row] === affected ? next : PART] ?? Infinity;
    return (completed[row] as number) < cut ? at(row) : { invoke: at(row).invoke };
  });
}

const NOUN_IN_MODEL = /register|counter|queue|stack|set|list|string|bank|log|mutex/;

/** The word for one object of a model. */
export function nounOf(model: string): string {
  const noun = NOUN_IN_MODEL.exec(model)?.[0] ?? 'object';
  return noun === 'mutex' ? 'lock' : noun;
}

/** The guess that the values are [key value] tuples, if they all look like that. */
export function keyGuesses(sample: readonly Operation[]): readonly Guess[] {
  const looksKeyed = lacksKeys(sample) && sample.every(hasKey);
  return looksKeyed ? [{ question: 'Are the values [key value] tuples?', keyed: true, rewrite: withKeys }] : [];
}

/** The likely initial states other than `initial`, the most likely first. */
export function startGuesses(sample: readonly Operation[], model: string, initial: unknown): readonly Guess[] {
  const subject = `${lacksKeys(sample) && model !== 'multi-register' ? 'the' : 'each'} ${nounOf(model)}`;
  return initialStates(model, sample)
    .filter((value) => canonical(value) !== canonical(initial))
    .map((value) => ({ question: `Does ${subject} start ${startOf(value, model)}?`, init: { value } }));
}

function lacksKeys(sample: readonly Operation[]): boolean {
  return sample.every(({ invoke }) => invoke.key === undefined);
}

function startOf(value: unknown, model: string): string {
  if (value === undefined) return model.startsWith('bank') ? 'with the balances that were read first' : 'empty';
  if (model.endsWith('mutex')) return 'out held';
  if (typeof value !== 'object') return canonical(value).length > 40 ? 'with a value' : `at ${canonical(value)}`;
  return 'with the values that were read first';
}

/** A weaker model excuses a real bug too, so each needs a sign in the history that it was meant. */
export function otherModels(
  sample: readonly Operation[],
  model: string,
  findings: readonly Anomaly[],
): readonly Guess[] {
  if (model === 'bank' && findings.every(({ kind }) => kind === 'negative-balance'))
    return [{ question: 'May an account be overdrawn?', model: 'bank-with-overdraft' }];
  if (model.endsWith('mutex')) return otherLocks(sample, model);
  return otherQueues(sample, model);
}

function otherQueues(sample: readonly Operation[], model: string): readonly Guess[] {
  const [put, take] = ORDERS[model] ?? ['enqueue', 'dequeue'];
  const taken = successesOf(take, sample)
    .filter(({ completion }) => (completion?.value ?? null) !== null)
    .map(({ invoke, completion }) => canonical([invoke.key, completion?.value]));
  const guesses: Guess[] = [];
  if (model in ORDERS && taken.length >= MIN_REMOVALS) {
    for (const [other, [insert, remove, first]] of Object.entries(ORDERS)) {
      if (other === model) continue;
      guesses.push({
        question: `Should the ${first} element come out first?`,
        model: other,
        rewrite: renamed({ [put]: insert, [take]: remove }),
        edit: `rename ${put} to ${insert} and ${take} to ${remove}`,
      });
    }
  }
  if (model === 'fifo-queue') guesses.push({ question: 'Does the queue promise no order?', model: 'unordered-queue' });
  const repeatsElements = new Set(taken).size < taken.length;
  if (model.endsWith('-queue') && repeatsElements)
    guesses.push({ question: "Is this a broker's queue, which may deliver a message again?", model: 'queue' });
  return guesses;
}

function otherLocks(sample: readonly Operation[], model: string): readonly Guess[] {
  const grants = successesOf('acquire', sample);
  const releases = successesOf('release', sample);
  const guesses: Guess[] = [];
  const hasNestedGrants = releases.length > 1 && outermost(sample).length < sample.length - 1;
  if (hasNestedGrants) {
    const edit = 'record only the outermost acquire and release of a holder';
    guesses.push({ question: 'Is the lock reentrant?', rewrite: outermost, edit });
  }
  const grantsOnlyEcho = grants.every(({ invoke, completion }) => invoke.value === completion?.value);
  if (model === 'fenced-mutex' && grantsOnlyEcho)
    guesses.push({ question: 'Do the values name owners, and not fencing tokens?', model: 'owner-mutex' });
  const owners = new Set(grants.map(({ invoke }) => canonical(invoke.value)));
  const noOwnerReleases = releases.length > 1 && releases.every(({ invoke }) => !owners.has(canonical(invoke.value)));
  if (model === 'owner-mutex' && noOwnerReleases)
    guesses.push({ question: 'Are the values something other than owners?', model: 'mutex' });
  return guesses;
}

function successesOf(f: string, operations: readonly Operation[]): readonly Operation[] {
  return operations.filter(({ invoke, completion }) => invoke.f === f && completion?.type === 'ok');
}
