/** Advice on the options of `check`. Whatever is suggested here has been tried on the history. */
import { FaultlineError, isUsageError, messageOf } from '../../src/errors.js';
import { callText } from '../../src/history/call-text.js';
import { jsonOf } from '../../src/history/json.js';
import { usageError } from '../../src/options/option-spec.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { FOREIGN_MODELS, guessesAbout, hasKey, nounOf, withKeys, withoutKeys } from '../registry/misreadings.js';
import { fileModels, ownName, type JudgeLimits } from '../registry/models.js';
import { EVENTUAL } from '../registry/promises.js';
import { guess } from '../shared/suggest.js';
import { andList, orList, shellWord } from '../shared/text.js';
import type { FileResult } from './answer.js';
import type { ReadHistory, Reading } from './reading.js';
import { Trials, type Outcome } from './trials.js';

/** The options as they were given. They may name no model. */
type Stated = Partial<Reading>;

const MAX_MODELS = 4;
/** A longer initial state is given in full only by --json. */
const MAX_INIT = 400;

/** Adds a question to an invalid result if a likely misunderstanding explains it, or advice to a mistyped one. */
export async function withQuestion(
  result: CheckResult,
  history: ReadHistory,
  stated: Reading,
  limits: JudgeLimits,
): Promise<FileResult> {
  // The steps of logs and lists have only one interpretation, and are slow to rebuild.
  if (result.valid === false && (stated.row.isLog ?? stated.row.transactions?.hasLists)) return result;
  const trials = new Trials(history, limits, result.anomalies[0]);
  if (result.reason?.kind === 'wrong-type') {
    const advice = await remedy(trials, stated);
    return advice === undefined ? result : { ...result, reason: { ...result.reason, advice } };
  }
  // Without real time, nothing was read "before" a write.
  const guesses =
    history.table.hasTime === false ? [] : guessesAbout(trials.sample, stated.row.name, stated.init?.value);
  let isInSample = trials.isWhole;
  for (const { question, model = stated.row.name, init, keyed = stated.keyed, rewrite, edit } of guesses) {
    const state = init === undefined ? stated.init : init.value === undefined ? undefined : init;
    const reading = { ...stated, row: fileModels[model] ?? stated.row, keyed, init: state };
    if (rewrite === undefined && (await trials.failsOnKey(reading))) continue;
    isInSample ||= (await trials.onSample(stated)).valid === false;
    if (!isInSample) return result;
    const first = await trials.onSample(reading, rewrite);
    const isOpen = !trials.isWhole && first.error === undefined && first.valid !== false;
    if ((isOpen ? await trials.onWhole(reading, stated, rewrite) : first).valid !== true) continue;
    const text = `${question} ${sentence([edit ?? [], changes(stated, reading)].flat())} The history is then valid.`;
    return { ...result, question: { text, options: optionsOf(reading), ...(edit && { edit }) } };
  }
  return guesses.some(({ init }) => init?.value === 0) && stated.row.transactions ? withInitAdvice(result) : result;
}

/** Reads of the initial value would hide what else is wrong with these transactions. */
function withInitAdvice(result: CheckResult): CheckResult {
  const advice =
    'A register was read as 0 before any write. If all start at 0, add `--init 0` to see what else is wrong.';
  const anomalies = result.anomalies.map((one) => (one.kind === 'never-written' ? { advice, ...one } : one));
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
  const advice = (await remedy(trials, stated)) ?? (await deadEnd(trials, stated, error));
  const hint = error.hint === undefined ? advice : `${error.hint} ${advice}`;
  return new FaultlineError(error.code, error.message, { kind: 'usage', hint, cause: error });
}

/** The same for a model that is missing or unknown, or lacks the promise. `history` is undefined if unreadable. */
export async function withBetterOptions(
  error: unknown,
  history: ReadHistory | undefined,
  options: Omit<Stated, 'row'> & { readonly model?: string | undefined; readonly level?: string | undefined },
  limits: JudgeLimits,
): Promise<unknown> {
  if (!isUsageError(error) || error.message.startsWith('unknown promise')) return error;
  const { model = '', level: promise, keyed, init } = options;
  const name = ownName(model, fileModels);
  const row = Object.hasOwn(fileModels, name) ? fileModels[name] : undefined;
  const stated = { promise, keyed, init, ...(row && { row }) };
  const nearest = /mean (.*)\?/.exec(guess(model, Object.keys(fileModels)))?.[1];
  const foreign = FOREIGN_MODELS.get(model.replace(/^(knossos|elle|jepsen|porcupine|maelstrom)-/, ''));
  const [meantModel = nearest ?? '', meantPromise = promise] = row ? [name] : (foreign ?? []);
  const meant = fileModels[meantModel] && { ...stated, row: fileModels[meantModel], promise: promise ?? meantPromise };
  const advice = history?.table.size ? await remedy(new Trials(history, limits), stated, meant) : undefined;
  // The model's other promises are no help if the history needs another model.
  if (row !== undefined)
    return usageError(error.message, advice?.includes('--model') ? advice : [error.hint, advice].join(' ').trim());
  const isTypo = foreign === undefined && advice?.includes(`--model ${nearest}`) === true;
  const message = options.model === undefined || isTypo ? error.message : `unknown model "${model}"`;
  if (advice !== undefined) return usageError(message, advice);
  if (foreign === undefined || meant === undefined) return error;
  const doubt = history?.table.size ? ', but no model accepts this history' : '';
  return usageError(message, `Here that is ${optionsOf(meant).join(' ')}${doubt}.`);
}

/** Says which options accept the history, with as few changes to `meant` as possible. */
async function remedy(trials: Trials, stated: Stated, meant: Stated = stated): Promise<string | undefined> {
  const fitting: { reading: Reading; rank: number }[] = [];
  const rewriteFor = ({ keyed }: Reading) => (!keyed === !stated.keyed ? undefined : keyed ? withKeys : withoutKeys);
  const hasPairs = trials.sample.some(({ invoke }) => invoke.key === undefined) && trials.sample.every(hasKey);
  const rewritable = stated.keyed === true || (hasPairs && trials.all().every(hasKey));
  for (const reading of readings(trials, meant, rewritable)) {
    if (optionsOf(reading).join() === optionsOf(stated).join()) continue;
    const outcome = await trials.onSample(reading, rewriteFor(reading));
    if (!isAccepted(outcome)) continue;
    const distance = [
      reading.promise !== meant.promise,
      reading.row !== meant.row,
      outcome.valid === false,
      reading.init !== meant.init,
      outcome.valid !== true,
      reading.keyed !== true,
    ];
    fitting.push({ reading, rank: distance.reduce((rank, differs) => 2 * rank + Number(differs), 0) });
  }
  const chosen: Reading[] = [];
  for (const { reading } of fitting.sort((a, b) => a.rank - b.rank)) {
    const [best = reading] = chosen;
    const isAlike = optionsOf({ ...reading, row: best.row }).join() === optionsOf(best).join();
    if (!isAlike || chosen.length === MAX_MODELS || (best !== reading && best.row === meant.row)) continue;
    const whole = trials.isWhole ? undefined : await trials.onWhole(reading, undefined, rewriteFor(reading), 0);
    if (whole === undefined || isAccepted(whole)) chosen.push(reading);
  }
  return chosen[0] && sentence(changes(stated, chosen[0], chosen));
}

/** Each model with and without keys. The promise and the initial state are dropped where they do not fit. */
function readings({ sample }: Trials, meant: Stated, rewritable: boolean): readonly Reading[] {
  const names = new Set(sample.flatMap(({ invoke, completion }) => (completion?.type === 'fail' ? [] : invoke.f)));
  const promises = new Set([meant.promise, names.has('broadcast') ? EVENTUAL : undefined]);
  const isKnown = (reading: Reading): boolean => {
    const { operations, transactions, ignores } = reading.row;
    const knows = (f: string): boolean => Object.hasOwn(operations, f) || f === 'broadcast' || !!ignores?.test(f);
    return transactions !== undefined || [...names].every(knows);
  };
  return Object.values(fileModels)
    .flatMap((row) => [...promises].map((promise) => ({ row, promise })))
    .filter(isKnown)
    .flatMap((reading) => (rewritable ? [true, false] : [false]).map((keyed) => ({ ...reading, keyed })))
    .flatMap((reading) => [...new Set([meant.init, undefined])].map((init) => ({ ...reading, init })));
}

function isAccepted({ error, reason }: Outcome): boolean {
  return error === undefined && reason?.kind !== 'wrong-type';
}

/** Explains why no option helps. Suggesting one anyway would send the user in circles. */
async function deadEnd(trials: Trials, stated: Reading, { hint }: FaultlineError): Promise<string> {
  const isOfTuples = hint === undefined && !stated.keyed && trials.sample.some(hasKey);
  const plain = isOfTuples ? trials.all().find((operation) => !hasKey(operation)) : undefined;
  if (plain !== undefined)
    return `But event ${plain.invoke.index} (${callText(plain, 60)}) has no key. Give every operation one, or none.`;
  const { error } = isOfTuples ? await trials.onWhole({ ...stated, keyed: true }, stated, withKeys, 0) : {};
  return error === undefined
    ? 'No other model accepts this history.'
    : `No model accepts this history. With the keys split from the values: ${messageOf(error)}.`;
}

/** The steps from one reading to another, or to any of several that differ only in the model. */
function changes(from: Stated, to: Reading, alike: readonly Reading[] = [to]): readonly string[] {
  const init = to.init && shellWord(jsonOf(to.init.value));
  const state = init !== undefined && init.length > MAX_INIT ? 'with the value that --json shows' : init;
  const step = (flag: string, old: unknown, value: string | undefined): string =>
    value === undefined ? `remove ${flag}` : old === undefined ? `add ${flag} ${value}` : `use ${flag} ${value}`;
  const noun = nounOf(to.row.name);
  return [
    from.row !== to.row && `use --model ${orList(alike.map(({ row }) => row.name))}`,
    from.promise !== to.promise && step('--promise', from.promise, to.promise),
    from.init !== to.init && step('--init', from.init, state),
    !from.keyed !== !to.keyed && (to.keyed ? `add --keyed to check each key as a separate ${noun}` : 'remove --keyed'),
  ].filter((change) => change !== false);
}

function sentence(steps: readonly string[]): string {
  const text = steps.length === 2 ? steps.join(', and ') : andList(steps);
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

function optionsOf({ row, promise, keyed, init }: Stated): readonly string[] {
  return [
    ...(row ? ['--model', row.name] : []),
    ...(promise === undefined ? [] : ['--promise', promise]),
    ...(keyed ? ['--keyed'] : []),
    ...(init ? ['--init', jsonOf(init.value)] : []),
  ];
}
