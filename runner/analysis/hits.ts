/** The messages that faults have cut or held, and the operations of a finding that were open at those moments. */
import { callText } from '../../src/history/call-text.js';
import { changesData } from '../../src/history/changes.js';
import type { RecordedFault } from '../../src/history/faults.js';
import type { RecordedHit } from '../../src/history/hits.js';
import type { Key, Operation } from '../../src/history/op.js';
import type { OperationList } from '../../src/history/operation-list.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { eventsNamed, type Anomaly } from '../shared/findings.js';
import { formatDuration, plural } from '../shared/text.js';
import { PLAIN_NAMES } from '../store/node-names.js';
import { shownBy } from './shown-writes.js';

/** How many of the latest writes to a finding's key are considered. */
const MAX_WRITES = 1000;
const CALL_LENGTH = 40;

/** A hit from its beginning to its end, in nanoseconds. A cut takes no time. */
export interface HitSpan {
  readonly from: number;
  readonly to: number;
  readonly hit: RecordedHit;
}

/** An operation that was open while messages were hit. The run does not show whether they belonged to it. */
export interface HitCall {
  readonly operation: Operation;
  /** Whether it is part of the proof, or wrote a value that the proof shows. */
  readonly isInvolved: boolean;
  /** Those that are most likely to be its own come first. */
  readonly hits: readonly [HitSpan, ...HitSpan[]];
}

interface HistoryParts {
  readonly clientsByKey: ReadonlyMap<Key | undefined, OperationList>;
  readonly faults: readonly RecordedFault[];
  operationsAt(events: readonly number[]): readonly Operation[];
}

export function hitSpans(faults: readonly RecordedFault[]): readonly HitSpan[] {
  return faults
    .flatMap(({ hits = [] }) => hits)
    .map((hit) => ({ from: hit.timeNs, to: hit.timeNs + (hit.holdMs ?? 0) * NS_PER_MS, hit }));
}

/** "reply from db to api (COMMIT)". On a connection that is used only one way, answers look like requests too. */
export function messageWords({ from, to, isReply, label }: RecordedHit, names = PLAIN_NAMES): string {
  const isKnownRequest = isReply === false && label !== undefined;
  const noun = isKnownRequest ? 'request' : 'message';
  const way = `${isReply === true ? 'reply' : noun} from ${names.of(from)} to ${names.of(to)}`;
  return label === undefined ? way : `${way} (${label})`;
}

/** "cut" or "held for 1.2 s". */
export function fateWords({ holdMs }: RecordedHit): string {
  return holdMs === undefined ? 'cut' : `held for ${formatDuration(holdMs)}`;
}

/** The operations of a proof and the earlier writes to its key that were open during hits, the most telling first. */
export function hitCalls(
  finding: Anomaly,
  proof: readonly Operation[],
  byKey: HistoryParts['clientsByKey'],
  hits: readonly HitSpan[],
): readonly HitCall[] {
  const [first] = proof;
  if (first === undefined || hits.length === 0) return [];
  const end = proof.reduce((last, { invoke, completion = invoke }) => Math.max(last, completion.index), 0);
  const key = finding.key ?? first.invoke.key;
  const proofEvents = new Set(proof.map(({ invoke }) => invoke.index));
  const isInProof = ({ invoke }: Operation): boolean => proofEvents.has(invoke.index);
  const latest = latestWrites(byKey.get(key), end).filter((write) => !isInProof(write));
  const shown = shownBy(proof);
  // Transactions have no key, so most of them have nothing to do with the finding.
  const writes = key === undefined ? latest.filter((write) => shown.includes(write)) : latest;
  const operations = [...new Set(proof), ...writes];
  const meanwhile = hitsAround(operations, hits);
  const calls = operations.flatMap((operation): HitCall[] => {
    const [nearest, ...others] = hitsDuring(operation, meanwhile);
    if (nearest === undefined) return [];
    return [{ operation, isInvolved: isInProof(operation) || shown.includes(operation), hits: [nearest, ...others] }];
  });
  const isWrite = ({ operation }: HitCall): boolean => changesData(operation.invoke);
  // An operation whose own message was hit usually takes long.
  return calls
    .sort((a, b) => lengthOf(b.operation) - lengthOf(a.operation))
    .sort(preferring(({ operation }) => isInProof(operation)))
    .sort(preferring(isWrite))
    .sort(preferring(({ isInvolved }) => isInvolved));
}

/** Names one hit during the most telling operation of a finding. Undefined if no involved operation met any. */
export function hitsText(finding: Anomaly, history: HistoryParts): string | undefined {
  const hits = hitSpans(history.faults);
  if (hits.length === 0) return undefined;
  const [call] = hitCalls(finding, history.operationsAt(eventsNamed(finding)), history.clientsByKey, hits);
  if (call?.isInvolved !== true) return undefined;
  const { invoke } = call.operation;
  const [{ hit }, ...others] = call.hits;
  const open = `While ${callText({ invoke }, CALL_LENGTH)} (#${invoke.index}) was open`;
  const sentence = `${open}, a ${messageWords(hit)} was ${fateWords(hit)}`;
  if (others.length === 0) return `${sentence}. It may have belonged to another call.`;
  const more = `${plural(others.length, 'other')} ${others.length === 1 ? 'was' : 'were'} cut or held too`;
  return `${sentence}, and ${more}. They may have belonged to other calls.`;
}

/** The last writes that began before the event with the index `end`. */
function latestWrites(ofKey: OperationList | undefined, end: number): readonly Operation[] {
  if (ofKey === undefined) return [];
  const earlier = ofKey.invokedBefore(end);
  const writes: Operation[] = [];
  for (let position = earlier.length - 1; position >= 0 && writes.length < MAX_WRITES; position--) {
    const operation = earlier.at(position) as Operation;
    if (changesData(operation.invoke)) writes.push(operation);
  }
  return writes.reverse();
}

/** The hits from the first of some operations to the end of the last. */
function hitsAround(operations: readonly Operation[], hits: readonly HitSpan[]): readonly HitSpan[] {
  const start = operations.reduce((first, { invoke }) => Math.min(first, invoke.time), Infinity);
  const end = operations.reduce((last, { completion }) => Math.max(last, completion?.time ?? Infinity), 0);
  return hits.filter(({ from, to }) => from <= end && to >= start);
}

/** First come the hits at the operation's node, and among them those that began while it was open. */
function hitsDuring({ invoke, completion }: Operation, hits: readonly HitSpan[]): readonly HitSpan[] {
  const end = completion?.time ?? Infinity;
  return hits
    .filter(({ from, to }) => from <= end && to >= invoke.time)
    .sort(preferring(({ from }) => from >= invoke.time))
    .sort(preferring(({ hit }) => hit.from === invoke.node || hit.to === invoke.node));
}

function lengthOf({ invoke, completion }: Operation): number {
  return (completion?.time ?? Number.MAX_SAFE_INTEGER) - invoke.time;
}

/** A comparison that puts the items that pass a test first. */
function preferring<T>(test: (item: T) => boolean): (a: T, b: T) => number {
  return (a, b) => Number(test(b)) - Number(test(a));
}
