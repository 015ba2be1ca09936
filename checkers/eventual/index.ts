import {
  answeredBy,
  isNumber,
  NS_PER_MS,
  tableOf,
  type Call,
  type Checker,
  type CheckResult,
  History,
  type Operation,
  type UnknownReason,
} from '../../src/index.js';
import { orList, phaseStart, plural, showMs, withoutAuditMarks } from '../../src/internal.js';
import { lossBrief, lossesOf, tellLoss } from '../lost/losses.js';
import type { Finding } from '../shared/brief.js';
import { explainedInTime } from '../shared/budget.js';
import { typeSlips } from '../shared/type-slips.js';
import { listOf, showOperation } from '../shared/words.js';
import { isDone, readerOf, settingOf, type Context } from './final-reads.js';
import { isWrong, judgePart, partsOf } from './keys.js';
import { interpretedOperations } from '../meaning/index.js';
import { lagsOf, usualLag, visibleMsOf, visibleWords } from './lags.js';
import { EVENTUAL_WRITES, type EventualModel } from './promise.js';
import { byLinearizability } from './stronger.js';

/** The findings of at most this many keys are listed. */
const MAX_KEYS = 100;
/** The rank of a read that no lag can explain. */
const IMPOSSIBLE = -1;
const READ_AGAIN =
  'Stop the writes, heal all faults, wait until the system has settled, and then read at every node. ' +
  'Mark those reads with "final": true (in EDN, :final? true).';
const RUN_AGAIN = 'Run the test with --promise eventual and at least one client for each node, and let it finish.';
const WAIT_LONGER = 'If the nodes may take longer to catch up, raise --liveness-bound.';

/** Checks that the nodes agree in the end. docs/use/eventual-consistency.md has the rules. */
export function eventual({ model, init }: { readonly model: EventualModel; readonly init?: unknown }): Checker {
  return {
    name: 'eventual',
    description:
      'Reads of a set, list or counter may lag, but the final reads of all nodes agree and have every acknowledged ' +
      'write. No read has anything that failed or was never written.',
    judges: 'safety',
    stands: ({ rank }) => rank === IMPOSSIBLE,
    needsFinal: true,
    check: async (recorded, context) => {
      const history = withoutEarlierMarks(recorded);
      const isRun = context.nodes.length > 0 || phaseStart(history.ops, 'load') !== undefined;
      const options = { ...context, initial: init ?? context.initial, isRun };
      return interpretedOperations(history.clientOperations(), model, options, (operations) => {
        const meant = withMeanings(history, operations);
        const result = checkEventual(meant, model, options);
        return (result.valid === 'unknown' && byLinearizability(meant, model, options)) || result;
      });
    },
    awaits: (history, { nodes }) => awaitedReads(history, model, init, nodes),
  };
}

function withoutEarlierMarks(history: History): History {
  const ops = withoutAuditMarks(history.ops);
  return ops === history.ops ? history : History.from(ops);
}

/** A `remove` that failed has become a `contains`, which says nothing if reads may lag. */
function withMeanings(history: History, operations: readonly Operation[]): History {
  const changed = operations.filter(({ invoke, recorded }) => recorded !== undefined && invoke.f !== 'contains');
  const events = changed.flatMap(({ invoke, completion }) => [invoke, completion ?? invoke]);
  const byIndex = new Map(events.map((op) => [op.index, op]));
  return changed.length === 0 ? history : History.from(history.ops.map((op) => byIndex.get(op.index) ?? op));
}

function awaitedReads(history: History, model: EventualModel, initial: unknown, nodes: readonly string[]): Call[] {
  if (refusalOf(history.clientOperations(), model) !== undefined) return [];
  const run = { from: 0, bound: Infinity };
  const setting = { ...settingOf(history, { nodes, livenessBoundMs: Infinity }), nodes, hasMarks: true, run };
  return partsOf(history, model, initial, setting)
    .filter((part) => judgePart(part, setting, Infinity).doubt !== undefined)
    .map(({ key }) => ({ f: 'read', value: null, ...(key !== undefined && { key }) }));
}

export function checkEventual(history: History, model: EventualModel, context: Context): CheckResult {
  const operations = history.clientOperations();
  const refusal = refusalOf(operations, model);
  if (refusal !== undefined) return { valid: 'unknown', summary: refusal.message, anomalies: [], reason: refusal };
  const setting = settingOf(history, context);
  const parts = partsOf(history, model, context.initial, setting);
  // Readers number the events of a file without times in nanoseconds.
  const hasTimes = (history.ops.at(-1)?.time ?? 0) - (history.ops[0]?.time ?? 0) > history.ops.length;
  const lags = hasTimes && parts.every(({ subject }) => subject.lags) ? parts.flatMap(lagsOf) : [];
  const { run, hasMarks, healing } = setting;
  const patience = run?.bound ?? (hasMarks ? 0 : usualLag(lags, healing));
  const judged = parts.map((part) => ({ ...part, ...judgePart(part, setting, patience) }));

  const total = parts.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const lost = judged
    .flatMap(({ key, lost: elements = [] }) => elements.map((element) => ({ ...element, key })))
    .sort((a, b) => a.add.completion.index - b.add.completion.index);
  const partial = judged.reduce((sum, part) => sum + (part.partial ?? 0), 0);
  const broken = judged.filter(({ subject, findings }) => subject.impossible.length + findings.length > 0);
  const waited = `the nodes had ${showMs(patience / NS_PER_MS)} to catch up`;
  const explain = (): readonly Finding[] => {
    const losses = lossesOf(lost, healing.faults, history).map((loss): Finding => {
      const story = tellLoss(loss);
      const message = hasTimes ? story : story.replace(/ (at|between \S+ s and) \S+ s\b/, '');
      return {
        kind: 'lost-acknowledged',
        message,
        ...lossBrief(loss),
        culprit: loss.example.read.invoke.index,
        ops: loss.ops,
      };
    });
    const slips = broken.some(({ subject }) => subject.impossible.length > 0)
      ? typeSlips(tableOf(operations), context.initial)
      : undefined;
    const tooSoon = !hasMarks && !run && { advice: `If the last reads only came too soon: ${lowered(READ_AGAIN)}` };
    const advised = (finding: Finding): Finding => ({
      ...finding,
      ...tooSoon,
      ...(run && { message: `${finding.message} After the last fault and the last write, ${waited}.` }),
      // For a loss, the system may know the setting that prevents it.
      ...(run && finding.kind.endsWith('-disagree') && { advice: WAIT_LONGER }),
    });
    return [
      ...broken.slice(0, MAX_KEYS).flatMap(({ key, subject, findings }) =>
        [
          // A client that returns another type makes every write look lost, so these findings lead.
          ...subject.impossible.map((finding) => ({ ...(slips?.(finding) ?? finding), rank: IMPOSSIBLE })),
          ...findings.map(advised),
        ].map((finding) => ({ ...finding, ...(key !== undefined && { key }) })),
      ),
      ...losses.map(advised),
    ];
  };
  const anomalies =
    broken.length + lost.length === 0 ? [] : explainedInTime('The history is not eventually consistent.', explain);

  const visibleMs = visibleMsOf(lags, parts, setting);
  const unread = [...new Set(parts.flatMap(({ ending, acknowledged }) => (acknowledged > 0 ? ending.unread : [])))];
  const lastReads = parts.flatMap(({ ending }) => [...ending.final, ...ending.early]);
  const answering = new Set(lastReads.map(answeredBy));
  const unseen = setting.nodes.filter((node) => !answering.has(node) && !unread.includes(node));
  const isBroken = judged.some(isWrong);
  const open = judged.find(({ doubt, acknowledged }) => doubt !== undefined && acknowledged > 0);
  // Writes that are still missing are not in the times, which would then look better than they are.
  const showsTimes = visibleMs !== undefined && (isBroken ? visibleMs.max > 0 : open === undefined);
  const remarks = [
    ...(run && isBroken ? [waited] : []),
    ...(run && unseen.length > 0 && total > 0 ? [`no final read is known to come from ${listOf(unseen, 3)}`] : []),
    ...(partial > 0 ? [`${plural(partial, 'write')} at some nodes only`] : []),
    ...(anomalies.length > 0 && unread.length > 0 ? [`${listOf(unread, 3)} not read in the end`] : []),
    ...(showsTimes ? [`${isBroken ? 'the others ' : ''}${visibleWords(visibleMs)}`] : []),
  ];
  const readers = new Set(lastReads.map(readerOf)).size;
  const facts = {
    anomalies,
    extent: { unit: 'acknowledged write', total, affected: lost.length, state: 'lost', remarks },
    details: { acknowledged: total, lost: lost.length, partial, readers, unread, ...(visibleMs && { visibleMs }) },
  };
  if (anomalies.length > 0) {
    const kinds = listOf([...new Set(anomalies.map(({ kind }) => kind))]);
    return { valid: false, summary: `not eventually consistent: ${kinds}`, ...facts };
  }
  if (total > 0 && open === undefined)
    return { valid: true, summary: `the last reads of ${plural(readers, 'reader')} agree and are complete`, ...facts };
  const message = `${open?.key === undefined ? '' : `key ${open.key}: `}${open?.doubt ?? 'no write was acknowledged'}`;
  const brief = total > 0 ? 'The history does not show whether the nodes agree in the end.' : 'Nothing was tested.';
  const remedy = total === 0 ? 'Record a history in which writes succeed.' : run ? RUN_AGAIN : READ_AGAIN;
  return {
    valid: 'unknown',
    summary: message,
    reason: { kind: 'too-little-evidence', brief, message, advice: remedy },
    ...facts,
  };
}

/** Finds an operation that may have taken effect and that the promise has no meaning for. */
function refusalOf(
  operations: readonly Operation[],
  model: EventualModel,
): (UnknownReason & { readonly message: string }) | undefined {
  const names: readonly string[] = [...EVENTUAL_WRITES[model], 'read'];
  const isCounter = model.endsWith('counter');
  const isAmount = (value: unknown): boolean => isNumber(value) && Number.isFinite(Number(value) * 1e9);
  for (const operation of operations) {
    const { invoke, completion } = operation;
    if (completion?.type === 'fail') continue;
    const refuse = (why: string, advice: string): UnknownReason & { readonly message: string } => ({
      kind: 'wrong-type',
      brief: `The history does not fit the model ${model} under eventual consistency.`,
      message: `${showOperation(operation)}: ${why}`,
      advice,
    });
    if (model === 'set' && (invoke.f === 'remove' || invoke.f === 'contains'))
      return refuse(
        'with this operation, the history must be linearizable and end with reads at every node that agree',
        'Record such reads, or a history without this operation.',
      );
    if (!names.includes(invoke.f))
      return refuse(`the promise knows only ${orList(names)}`, 'Record a history without this operation.');
    const value = invoke.f !== 'read' ? invoke.value : isDone(operation) ? operation.completion.value : null;
    if (invoke.f === 'read' && Array.isArray(invoke.value) && invoke.value.length === 2)
      return refuse('a read takes no argument', 'Invoke reads with null.');
    const fits =
      invoke.f === 'read' && value === null
        ? true
        : isCounter
          ? isAmount(value)
          : invoke.f !== 'read' || Array.isArray(value);
    if (!fits)
      return refuse(
        `expected ${isCounter ? 'a number' : 'a list'}`,
        'Make the client record values of the type that the model expects.',
      );
    if (model === 'grow-only-counter' && invoke.f === 'add' && (value as number) < 0)
      return refuse('the amount is negative', 'Use --model counter.');
  }
  return undefined;
}

function lowered(sentence: string): string {
  return sentence.charAt(0).toLowerCase() + sentence.slice(1);
}
