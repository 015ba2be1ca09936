/** Advice on the options of `check`. Whatever is suggested here has been tried on the history. */
import { FaultlineError, isUsageError, messageOf } from '../../src/errors.js';
import { callText } from '../../src/history/call-text.js';
import { jsonOf } from '../../src/history/json.js';
import { usageError } from '../../src/options/option-spec.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { untilAsync } from '../../src/time/deadline.js';
import {
  asRenamed,
  FOREIGN_MODELS,
  hasKey,
  nounOf,
  questioned,
  readsOnlyUnwritten,
  startGuesses,
  withKeys,
  withoutKeys,
  type Guess,
  type Inquiry,
  type Rewrite,
} from '../../runner/registry/misreadings.js';
import {
  beforePrinting,
  fileModels,
  MODELS,
  ownName,
  runAsync,
  type JudgeLimits,
  type ModelRow,
  type TimedLimits,
} from '../../runner/registry/models.js';
import { EVENTUAL, UnknownPromise } from '../../runner/registry/promises.js';
import { nearestName } from '../../runner/shared/suggest.js';
import { andList, capitalized, orList, shellWord } from '../../runner/shared/text.js';
import type { FileResult, Question } from './answer.js';
import type { ReadHistory, Reading } from './reading.js';
import { Trials, type Outcome } from './trials.js';

/** The options as they were given. They may name no model. */
type Stated = Partial<Reading>;

/** Options that accept a history. */
interface Remedy {
  /** A sentence that says what to change. */
  readonly text: string;
  /** The model that fits best. The text may name others after it. */
  readonly row: ModelRow;
}

/** Options that accept a history once its operations are renamed. `text` says both. */
interface Renamed extends Remedy, Question {}

/** At most this many models are suggested. */
const MAX_MODELS = 4;
/** A longer initial state is given in full only by --json. */
const MAX_INIT = 400;
/** The tool's name before that of its model, as in `knossos-register`. */
const TOOL_PREFIX = /^(knossos|elle|jepsen|porcupine|maelstrom)-/;

/** Withholds an invalid verdict that rests on a doubt. A verdict that stands gets advice, as far as time allows. */
export async function withQuestion(
  result: CheckResult,
  history: ReadHistory,
  stated: Reading,
  limits: TimedLimits,
): Promise<FileResult> {
  const trials = new Trials(history, limits, result.anomalies[0]);
  const inquiry = inquiryOf(trials, history, stated);
  const { result: final, question } = await runAsync(questioned(result, inquiry, limits));
  if (question !== undefined) {
    const { text, guess } = question;
    const options = optionsOf(readingOf(guess, stated));
    return { ...final, question: { text, options, ...(guess.edit && { edit: guess.edit }) } };
  }
  // Without real time, nothing was read "before" a write.
  if (result.valid === false && (inquiry.hasFixedValues || history.table.hasTime === false)) return result;
  const { deadline } = beforePrinting(limits, result.anomalies.length);
  return (await untilAsync(deadline, () => withAdvice(result, trials, stated))) ?? result;
}

function inquiryOf(trials: Trials, { table, initial }: ReadHistory, stated: Reading): Inquiry {
  const { row, promise } = stated;
  const isOwnModel = MODELS[row.name] !== row;
  return {
    table,
    model: row.name,
    init: stated.init ?? (initial === undefined ? undefined : { value: initial }),
    asRecorded: stated.asRecorded === true,
    ownModel: isOwnModel ? row.sequential : undefined,
    hasSeparateKeys: !isOwnModel && row.sequential !== undefined && !row.transactions && promise === undefined,
    hasFixedValues: row.isLog ?? row.hasStatements ?? row.transactions?.hasLists ?? false,
    operationAt: trials.operationAt,
    check: (guess, operations, limits) => trials.check(readingOf(guess, stated), stated, operations, limits),
    words: {
      event: (index) => `event ${index}`,
      remedy: (guess) => sentence([...(guess.edit ? [guess.edit] : []), ...changes(stated, readingOf(guess, stated))]),
      initial: 'add --init null',
      asRecorded: 'add --as-recorded',
    },
  };
}

/** Suggests other options for a mistyped result, and other names for operations that make no sense as they are. */
async function withAdvice(result: CheckResult, trials: Trials, stated: Reading): Promise<FileResult> {
  if (result.reason?.kind === 'wrong-type') {
    const advice = (await remedy(trials, stated))?.text;
    return advice === undefined ? result : { ...result, reason: { ...result.reason, advice } };
  }
  const { row, init } = stated;
  const isNonsense = readsOnlyUnwritten(trials.sample, row.name, init?.value);
  const renamed = isNonsense ? await renamingRemedy(trials, stated, stated) : undefined;
  if (renamed !== undefined) {
    const { row: _row, ...question } = renamed;
    return { ...result, question };
  }
  const starts = row.transactions && init?.value !== null ? startGuesses(trials.sample, row.name, init?.value) : [];
  return starts.some((guess) => guess.init?.value === 0) ? withInitAdvice(result) : result;
}

/** The stated options with the changes of a guess. */
function readingOf({ model, init, keyed }: Guess, stated: Reading): Reading {
  const reading = { ...stated, row: fileModels[model ?? ''] ?? stated.row, keyed: keyed ?? stated.keyed };
  if (init === undefined) return reading;
  return { ...reading, init: init.value === undefined ? undefined : init };
}

/** Reads of the initial value would hide what else is wrong with these transactions. */
function withInitAdvice(result: CheckResult): CheckResult {
  const advice =
    'A register was read as 0 before any write. If all start at 0, add `--init 0` to see what else is wrong.';
  const anomalies = result.anomalies.map((anomaly) =>
    anomaly.kind === 'never-written' ? { advice, ...anomaly } : anomaly,
  );
  return { ...result, anomalies };
}

/** Extends the refusal of an operation with options that would work. Returns any other error as it is. */
export async function withBetterReading(
  error: unknown,
  history: ReadHistory,
  stated: Reading,
  limits: JudgeLimits,
): Promise<unknown> {
  if (!isUsageError(error) || error.code !== 'model-operation') return error;
  const trials = new Trials(history, limits);
  const found = await remedy(trials, stated);
  const needsOnlyOptions = found !== undefined && !('edit' in found);
  const flag = needsOnlyOptions ? '--model' : undefined;
  const advice = found?.text ?? (await deadEnd(trials, stated, error));
  const hint = error.hint === undefined ? advice : `${error.hint} ${advice}`;
  return new FaultlineError(error.code, error.message, { kind: 'usage', hint, flag, cause: error });
}

/** The same for a model that is missing or unknown, or lacks the promise. `history` is undefined if unreadable. */
export async function withBetterOptions(
  error: unknown,
  history: ReadHistory | undefined,
  options: Omit<Stated, 'row'> & { readonly model?: string | undefined; readonly level?: string | undefined },
  limits: JudgeLimits,
): Promise<unknown> {
  // No other option makes up for a promise that does not exist.
  if (!isUsageError(error) || error instanceof UnknownPromise || error.code === 'unknown-level') return error;
  const { model, level: promise, keyed, init } = options;
  const hasOperations = history !== undefined && history.table.size > 0;
  const trials = hasOperations ? new Trials(history, limits) : undefined;
  const name = ownName(model ?? '', fileModels);
  const row = Object.hasOwn(fileModels, name) ? fileModels[name] : undefined;
  if (row === undefined) return withFittingModel(error, model, { promise, keyed, init }, trials);
  return withFittingPromise(error, { row, promise, keyed, init }, trials);
}

/** For a model that lacks the promise. */
async function withFittingPromise(
  error: FaultlineError,
  stated: Reading,
  trials: Trials | undefined,
): Promise<FaultlineError> {
  const advice = trials && (await remedy(trials, stated));
  // The model's other promises are no help if the history needs another model.
  if (advice !== undefined && advice.row !== stated.row) return usageError(error.message, advice.text);
  return usageError(error.message, [error.hint, advice?.text].join(' ').trim());
}

/** For a model that is missing, misspelled, or called as in another tool. */
async function withFittingModel(
  error: FaultlineError,
  model: string | undefined,
  stated: Stated,
  trials: Trials | undefined,
): Promise<FaultlineError> {
  const nearest = nearestName(model ?? '', Object.keys(fileModels));
  const [foreignModel, foreignPromise] = FOREIGN_MODELS.get((model ?? '').replace(TOOL_PREFIX, '')) ?? [];
  const isForeign = foreignModel !== undefined;
  const meantRow = fileModels[foreignModel ?? nearest ?? ''];
  const meant = meantRow && { ...stated, row: meantRow, promise: stated.promise ?? foreignPromise };
  const advice = trials && (await remedy(trials, stated, meant));

  // The error's own "Did you mean ...?" stays only if the advice agrees with it.
  const isTypo = !isForeign && nearest !== undefined && advice?.row.name.startsWith(nearest) === true;
  const message = model === undefined || isTypo ? error.message : `unknown model "${model}"`;
  if (advice !== undefined) return usageError(message, advice.text);
  if (!isForeign || meant === undefined) return error;
  const doubt = trials === undefined ? '' : ', but no model accepts this history';
  return usageError(message, `Here that is ${optionsOf(meant).join(' ')}${doubt}.`);
}

/** Finds the options that accept the history, with as few changes to `meant` as possible. */
async function remedy(trials: Trials, stated: Stated, meant: Stated = stated): Promise<Remedy | undefined> {
  const chosen: Reading[] = [];
  for (const reading of await acceptingSample(trials, stated, meant)) {
    const [best] = chosen;
    if (best !== undefined) {
      // Other models are listed only if the model has to change, and only if they need the same options.
      if (best.row === meant.row || chosen.length === MAX_MODELS) break;
      if (!hasSameOptions({ ...reading, row: best.row }, best)) continue;
    }
    const acceptsWhole =
      trials.isWhole || isAccepted(await trials.onWhole(reading, undefined, rewriteFor(reading, stated), 0));
    if (acceptsWhole) chosen.push(reading);
  }
  const [best] = chosen;
  if (best === undefined) return renamingRemedy(trials, stated, meant);
  const renamed = await renamingInstead(best, trials, stated, meant);
  return renamed ?? { text: sentence(changes(stated, best, chosen)), row: best.row };
}

/** A renaming that keeps the user's model is better than another model under which the history is invalid. */
async function renamingInstead(
  other: Reading,
  trials: Trials,
  stated: Stated,
  meant: Stated,
): Promise<Renamed | undefined> {
  if (meant.row === undefined || other.row === meant.row) return undefined;
  const renamed = await renamingRemedy(trials, stated, meant);
  if (renamed?.row !== meant.row) return undefined;
  const { valid } = await trials.onSample(other, rewriteFor(other, stated));
  return valid === false ? renamed : undefined;
}

/** Finds out whether the history is that of a set, list or counter whose operations have other names. */
async function renamingRemedy(trials: Trials, stated: Stated, meant: Stated): Promise<Renamed | undefined> {
  for (const keyed of mayBeKeyed(trials, stated) ? [true, false] : [false]) {
    const rekey = rewriteFor({ keyed }, stated) ?? unchanged;
    const renaming = asRenamed(rekey(trials.sample), meant.row?.name);
    const row = fileModels[renaming?.model ?? ''];
    if (renaming === undefined || row === undefined) continue;
    const { description, edit, rewrite } = renaming;
    for (const promise of new Set([meant.promise, undefined])) {
      const reading = { row, promise, keyed, init: meant.init };
      const outcome = await trials.onWhole(reading, undefined, (operations) => rewrite(rekey(operations)), 0);
      if (!isAccepted(outcome)) continue;
      const text = `This history looks like ${description}. ${sentence([edit, ...changes(stated, reading)])}`;
      return { text, row, edit, options: optionsOf(reading) };
    }
  }
  return undefined;
}

/** The other readings that accept the sample, the nearest to `meant` first. */
async function acceptingSample(trials: Trials, stated: Stated, meant: Stated): Promise<readonly Reading[]> {
  const accepting: { reading: Reading; distance: number }[] = [];
  for (const reading of readings(trials, meant, mayBeKeyed(trials, stated))) {
    if (hasSameOptions(reading, stated)) continue;
    const rewrite = rewriteFor(reading, stated) ?? unchanged;
    // A register accepts any value, and would then blame the system for all of them.
    const isOwnIdea = reading.row !== meant.row;
    if (isOwnIdea && readsOnlyUnwritten(rewrite(trials.sample), reading.row.name, reading.init?.value)) continue;
    const outcome = await trials.onSample(reading, rewrite);
    if (isAccepted(outcome)) accepting.push({ reading, distance: distanceOf(reading, outcome, meant) });
  }
  return accepting.sort((a, b) => a.distance - b.distance).map(({ reading }) => reading);
}

/** Whether `--keyed` was stated, or every operation has a key and some have it only in their value. */
function mayBeKeyed(trials: Trials, stated: Stated): boolean {
  if (stated.keyed === true) return true;
  const { sample } = trials;
  return sample.some(({ invoke }) => invoke.key === undefined) && sample.every(hasKey) && trials.all().every(hasKey);
}

/** Each model with and without keys. The promise and the initial state are dropped where they do not fit. */
function readings({ sample }: Trials, meant: Stated, withKeyed: boolean): readonly Reading[] {
  const unfailed = sample.filter(({ completion }) => completion?.type !== 'fail');
  const names = new Set(unfailed.map(({ invoke }) => invoke.f));
  const rows = Object.values(fileModels).filter((row) => knowsAll(row, names));
  const promises = new Set([meant.promise, names.has('broadcast') ? EVENTUAL : undefined]);
  const inits = new Set([meant.init, undefined]);
  const all: Reading[] = [];
  for (const row of rows)
    for (const promise of promises)
      for (const keyed of withKeyed ? [true, false] : [false])
        for (const init of inits) all.push({ row, promise, keyed, init });
  return all;
}

/** Whether a model can take operations with these names. A transaction may have any name. */
function knowsAll({ operations, transactions, ignores }: ModelRow, names: ReadonlySet<string>): boolean {
  if (transactions !== undefined) return true;
  return [...names].every((f) => Object.hasOwn(operations, f) || f === 'broadcast' || ignores?.test(f) === true);
}

/** Turns the operations as they were read into those that `reading` would have read. */
function rewriteFor(reading: Stated, stated: Stated): Rewrite | undefined {
  if (isKeyed(reading) === isKeyed(stated)) return undefined;
  return isKeyed(reading) ? withKeys : withoutKeys;
}

const unchanged: Rewrite = (operations) => operations;

function isAccepted({ error, reason }: Outcome): boolean {
  return error === undefined && reason?.kind !== 'wrong-type';
}

/** How poor a suggestion a reading is. Each drawback outweighs all those after it together. */
function distanceOf(reading: Reading, outcome: Outcome, meant: Stated): number {
  const drawbacks = [
    reading.promise !== meant.promise,
    reading.row !== meant.row,
    outcome.valid === false,
    reading.init !== meant.init,
    outcome.valid !== true,
    reading.keyed !== true,
  ];
  return drawbacks.reduce((distance, applies) => 2 * distance + Number(applies), 0);
}

/** Explains why no option helps. Suggesting one anyway would send the user in circles. */
async function deadEnd(trials: Trials, stated: Reading, { hint }: FaultlineError): Promise<string> {
  const noOtherModel = 'No other model accepts this history.';
  const mayHaveTuples = hint === undefined && !stated.keyed && trials.sample.some(hasKey);
  if (!mayHaveTuples) return noOtherModel;
  const keyless = trials.all().find((operation) => !hasKey(operation));
  if (keyless !== undefined) {
    const event = `event ${keyless.invoke.index} (${callText(keyless, 60)})`;
    return `But ${event} has no key. Give every operation one, or none.`;
  }
  const { error } = await trials.onWhole({ ...stated, keyed: true }, stated, withKeys, 0);
  if (error === undefined) return noOtherModel;
  return `No model accepts this history. With the keys split from the values: ${messageOf(error)}.`;
}

/** The steps from one reading to another, or to any of several that differ only in the model. */
function changes(from: Stated, to: Reading, alike: readonly Reading[] = [to]): readonly string[] {
  const steps: string[] = [];
  if (from.row !== to.row) steps.push(`use --model ${orList(alike.map(({ row }) => row.name))}`);
  if (from.promise !== to.promise) steps.push(flagChange('--promise', from.promise, to.promise));
  if (from.init !== to.init) steps.push(flagChange('--init', from.init, to.init && initText(to.init.value)));
  if (isKeyed(to) && !isKeyed(from)) steps.push(`add --keyed to check each key as a separate ${nounOf(to.row.name)}`);
  if (isKeyed(from) && !isKeyed(to)) steps.push('remove --keyed');
  return steps;
}

function flagChange(flag: string, old: unknown, value: string | undefined): string {
  if (value === undefined) return `remove ${flag}`;
  return old === undefined ? `add ${flag} ${value}` : `use ${flag} ${value}`;
}

function initText(value: unknown): string {
  const word = shellWord(jsonOf(value));
  return word.length > MAX_INIT ? 'with the value that --json shows' : word;
}

function sentence(steps: readonly string[]): string {
  const text = steps.length === 2 ? steps.join(', and ') : andList(steps);
  return `${capitalized(text)}.`;
}

function isKeyed({ keyed }: Stated): boolean {
  return keyed === true;
}

function hasSameOptions(a: Stated, b: Stated): boolean {
  return optionsOf(a).join() === optionsOf(b).join();
}

function optionsOf({ row, promise, keyed, init }: Stated): readonly string[] {
  return [
    ...(row ? ['--model', row.name] : []),
    ...(promise === undefined ? [] : ['--promise', promise]),
    ...(keyed ? ['--keyed'] : []),
    ...(init ? ['--init', jsonOf(init.value)] : []),
  ];
}
