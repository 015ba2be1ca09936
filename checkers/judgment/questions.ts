/**
 * The second half of the judgment that `faultline check` and the library share: does a violation rest on how the
 * history was read? It stands only once every doubt is refuted, so a lack of time never convicts.
 */
import {
  callText,
  canonical,
  deadlineIn,
  msLeft,
  OutOfTime,
  until,
  type Anomaly,
  type CheckResult,
  type Deadline,
  type Operation,
  type OpTable,
} from '../../src/internal.js';
import type { KeyFinding } from '../linearizable/judge.js';
import type { AnyModel } from '../linearizable/model.js';
import { doubtsAbout, type Doubt } from '../misreading/doubts.js';
import { keyGuesses, otherModels, sampleOf, startGuesses, type Guess } from '../misreading/guesses.js';
import { missingResultDoubts } from '../misreading/missing-results.js';
import { oddOutcomesIn, type OddOutcome } from '../misreading/outcomes.js';
import { isSameStructure } from '../own-model/structure.js';
import { attempt } from '../own-model/watch.js';
import { beforePrinting, type Limits } from '../shared/budget.js';
import { awaited, type Stages } from '../shared/stages.js';

/** If the check has used up its time, doubts still get this much. Most are refuted by one short key. */
const OVERTIME = { ms: 200, graceMs: 100 };
/** The share of the time limit that all hints get together. */
const HINT_SHARE = 0.25;

/** An invalid history, and how to check it in other ways. */
export interface Inquiry {
  readonly table: OpTable;
  readonly model: string;
  /** The initial state, if an option or the format states one. */
  readonly init: { readonly value: unknown } | undefined;
  /** Set if the user has ruled out other outcomes and keys. */
  readonly asRecorded: boolean;
  /** A user's model, which states its initial state by itself. */
  readonly ownModel: AnyModel | undefined;
  /** Set if a key that is invalid by itself makes the history invalid. */
  readonly hasSeparateKeys: boolean;
  /** Set if the values can be read in only one way, as the steps of logs, lists and queries. */
  readonly hasFixedValues: boolean;
  operationAt(row: number): Operation;
  /** Checks these operations, or else the table, with the options of a guess. It may throw a refusal. */
  check(guess: Guess, operations: readonly Operation[] | undefined, limits: Limits): CheckResult | Promise<CheckResult>;
  readonly words: Wording;
}

/** How the command or the library names events and options. */
export interface Wording extends Readonly<Record<Doubt['denial']['option'], string>> {
  event(index: number): string;
  /** A sentence that says what to change if a guess is right. */
  remedy(guess: Guess): string;
}

/** A result, and the guess that it asks about. */
export interface Questioned {
  readonly result: CheckResult;
  readonly question?: { readonly text: string; readonly guess: Guess };
}

/**
 * Turns invalid into unknown if the violation disappears under a reading that the user has not ruled out. A violation
 * that stands may get a hint at options other than the stated ones, unless `explain` is false.
 */
export function* questioned(
  result: CheckResult,
  inquiry: Inquiry,
  limits: Limits & { readonly deadline: Deadline; readonly explain?: boolean },
): Stages<Questioned> {
  if (result.valid !== false) return { result };
  const history = new Suspect(result, inquiry);
  const deadline = withOvertime(limits.deadline);
  for (const doubt of history.doubts()) {
    const outcome = yield* history.outcomeUnder(doubt, { ...limits, deadline });
    if (outcome !== 'refuted') return history.withheld(doubt, outcome);
  }
  if (limits.explain === false) return { result };

  const left = beforePrinting(limits, result.anomalies.length);
  const end = Math.min(left.deadline.at, deadlineIn(HINT_SHARE * limits.timeLimitMs).at);
  const hintLimits = { ...left, deadline: { ...left.deadline, at: end } };
  for (const guess of until(left.deadline, () => history.hints()) ?? []) {
    if ((yield* history.outcomeUnder(guess, hintLimits)) !== 'valid') continue;
    return { result, question: { text: `${guess.question} ${inquiry.words.remedy(guess)}`, guess } };
  }
  return { result };
}

function withOvertime(deadline: Deadline): Deadline {
  if (msLeft(deadline) >= OVERTIME.ms) return deadline;
  return { ...deadline, at: deadlineIn(OVERTIME.ms).at, graceMs: OVERTIME.graceMs };
}

/** What a check under a guess has shown. `open` is any unknown verdict that no limit has caused. */
type Outcome = 'valid' | 'open' | 'undecided' | 'refuted';

class Suspect {
  readonly #inquiry: Inquiry;
  readonly #findings: readonly Anomaly[];
  /** The row that the first finding blames, or -1. */
  readonly #blamed: number;
  #sampled: readonly Operation[] | undefined;

  constructor(result: CheckResult, inquiry: Inquiry) {
    this.#inquiry = inquiry;
    this.#findings = result.anomalies;
    this.#blamed = blamedRow(result, inquiry.table);
  }

  doubts(): readonly Doubt[] {
    const { table, model, init, asRecorded, ownModel, hasFixedValues } = this.#inquiry;
    const isOwnModel = ownModel !== undefined;
    // A run knows its keys and its initial state, and its clients decide what their errors mean.
    if (table.isOfRun === true) return [];
    return doubtsAbout(table, () => this.#sample(), {
      model,
      odd: asRecorded ? [] : this.#nearestFirst(oddOutcomesIn(table)),
      missing: asRecorded ? [] : missingResultDoubts(table, isOwnModel, this.#blamed),
      mayBeKeyed: !asRecorded && !hasFixedValues,
      // The checker of a bank takes its start from the history.
      mayStartFilled: init === undefined && !isOwnModel && !model.startsWith('bank'),
      hasFixedStart: hasFixedValues,
    });
  }

  /** The guesses that contradict what is stated. An answer to a doubt is not questioned again. */
  hints(): readonly Guess[] {
    const { table, model, init, ownModel, hasFixedValues } = this.#inquiry;
    if (hasFixedValues || table.hasTime === false) return [];
    const sample = this.#sample();
    const isOfRun = table.isOfRun === true;
    const mayStartOtherwise = init === undefined ? isOfRun || ownModel !== undefined : init.value !== null;
    const starts = mayStartOtherwise ? startGuesses(sample, model, init?.value) : [];
    return [
      ...(isOfRun ? keyGuesses(sample) : []),
      ...starts.filter((guess) => ownModel === undefined || !startsAlike(ownModel, guess.init?.value, init?.value)),
      ...otherModels(sample, model, this.#findings),
    ];
  }

  /** Tries small parts first, because a violation in one of them refutes the guess. */
  *outcomeUnder(guess: Guess & Pick<Doubt, 'changed'>, limits: Limits): Stages<Outcome> {
    if (this.#leavesKeyAlone(guess)) return 'refuted';
    for (const part of this.#partsFor(guess)) {
      if ((yield* this.#check(guess, () => part, limits)) === 'refuted') return 'refuted';
    }
    return yield* this.#check(guess, () => (guess.rewrite === undefined ? undefined : this.#rows(() => true)), limits);
  }

  withheld(doubt: Doubt, outcome: Outcome): Questioned {
    const { table, words } = this.#inquiry;
    const { brief, row = this.#blamed, cause, denial } = doubt;
    const operation = table.operation(Math.max(row, 0));
    const { index } = operation.completion ?? operation.invoke;
    const limit = outcome === 'undecided' ? ', and the other reading could not be checked within the limits' : '';
    const message = `${words.event(index)}, ${callText(operation, 60)}, ${cause}${limit}`;
    const text = `${doubt.question} ${words.remedy(doubt)} If ${denial.condition}, ${words[denial.option]}.`;
    const reason = { kind: 'too-little-evidence', brief, message: `${message}.`, advice: text } as const;
    return { result: { valid: 'unknown', summary: message, anomalies: [], reason }, question: { text, guess: doubt } };
  }

  *#check(guess: Guess, select: () => readonly Operation[] | undefined, limits: Limits): Stages<Outcome> {
    try {
      const selected = until(limits.deadline, () => {
        const operations = select();
        return { operations: operations && (guess.rewrite?.(operations) ?? operations) };
      });
      if (selected === undefined) return 'undecided';
      return outcomeOf(yield* awaited(this.#inquiry.check(guess, selected.operations, limits)));
    } catch (error) {
      return error instanceof OutOfTime ? 'undecided' : 'refuted';
    }
  }

  /** Whether a guess changes only outcomes, and none on the key of the violation. */
  #leavesKeyAlone({ changed }: Pick<Doubt, 'changed'>): boolean {
    if (changed === undefined || !this.#hasGuiltyKey()) return false;
    return !changed.some((row) => this.#isOfBlamedKey(row));
  }

  *#partsFor({ rewrite, changed }: Guess & Pick<Doubt, 'changed'>): Iterable<readonly Operation[]> {
    const { table } = this.#inquiry;
    if (changed !== undefined) {
      if (this.#hasGuiltyKey()) yield this.#rows((row) => this.#isOfBlamedKey(row));
      return;
    }
    const sample = this.#sample();
    const key = table.keys[table.key[this.#blamed] as number];
    if (rewrite === undefined && this.#hasGuiltyKey()) yield sample.filter(({ invoke }) => invoke.key === key);
    // Without real time, the beginning of a history may read what its end writes.
    if (sample.length < table.size && table.hasTime !== false) yield sample;
  }

  /** Whether the violation lies within one of several keys. */
  #hasGuiltyKey(): boolean {
    const { table, hasSeparateKeys } = this.#inquiry;
    return hasSeparateKeys && table.keys.length > 1 && this.#blamed >= 0;
  }

  #isOfBlamedKey(row: number): boolean {
    const { key } = this.#inquiry.table;
    return key[row] === key[this.#blamed];
  }

  #rows(isWanted: (row: number) => boolean): readonly Operation[] {
    const operations: Operation[] = [];
    for (let row = 0; row < this.#inquiry.table.size; row++)
      if (isWanted(row)) operations.push(this.#inquiry.operationAt(row));
    return operations;
  }

  #sample(): readonly Operation[] {
    const { table } = this.#inquiry;
    const ops = [table.invoked[this.#blamed] ?? -2];
    return (this.#sampled ??= sampleOf(table, { ops }, (row) => this.#inquiry.operationAt(row)));
  }

  /** Puts first an operation that a finding names, or else one on the key of the violation. */
  #nearestFirst(odd: readonly OddOutcome[]): readonly OddOutcome[] {
    if (odd.length < 2) return odd;
    const { invoked } = this.#inquiry.table;
    const named = new Set(this.#findings.flatMap(({ ops }) => ops));
    const nearest =
      odd.find(({ row }) => named.has(invoked[row] as number)) ?? odd.find(({ row }) => this.#isOfBlamedKey(row));
    return nearest === undefined ? odd : [nearest, ...odd.filter((one) => one !== nearest)];
  }
}

/** Many models ignore their initial value, so that a guess would only repeat the same search. */
function startsAlike(model: AnyModel, guessed: unknown, stated: unknown): boolean {
  return attempt(() => isSameStructure(model.init(guessed), model.init(stated))) === true;
}

function outcomeOf({ valid, reason }: CheckResult): Outcome {
  if (valid === true) return 'valid';
  if (valid === false || reason?.kind === 'wrong-type') return 'refuted';
  return reason?.kind.endsWith('-limit') === true ? 'undecided' : 'open';
}

/** A check without explanations names only the key, whose first row then stands in. */
function blamedRow({ anomalies: [finding], details }: CheckResult, table: OpTable): number {
  const event = finding?.culprit ?? finding?.ops.at(-1);
  if (event !== undefined) return Math.max(table.invoked.indexOf(event), table.completed.indexOf(event));
  const findings = Array.isArray(details?.findings) ? (details.findings as readonly KeyFinding[]) : [];
  const guilty = finding ?? findings.find(({ valid }) => valid === false);
  if (guilty === undefined) return -1;
  return table.key.indexOf(table.keys.findIndex((key) => canonical(key) === canonical(guilty.key)));
}
