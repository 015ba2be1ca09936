import type { Operation } from '../../../src/history/op.js';
import type { TracedMessage, TracedNote } from '../../../src/history/trace.js';
import type { StoredAnomaly } from '../../store/schema.js';
import { lostWriteOf } from '../../analysis/lost-write.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { proofOf } from '../../analysis/incident.js';
import type { FaultSpan } from '../../analysis/spans.js';
import { storyTimes } from '../../shared/findings.js';
import { plural } from '../../shared/text.js';
import { castOf, culpritOf, type Lane, type ShownOperation } from './cast.js';
import { arrived, sortTrace, type MessagesInput } from './input.js';
import { livesOf, markOldLeaders, type Life } from './lives.js';
import { distance, nearest } from './nearest.js';
import { keyMessages, routeOf, type Route } from './route.js';
import { changesOf, windowAround, windowOf, type Window } from './window.js';

/** A message of the diagram. */
export interface ShownMessage {
  /** The same in every view of a finding: `m12`. */
  readonly id: string;
  readonly message: TracedMessage;
  /** Whether it may have carried an operation of the finding. */
  readonly carries: boolean;
}

/** The content of one diagram. */
export interface Story {
  readonly anomaly: StoredAnomaly | undefined;
  readonly window: Window;
  /** The operation at fault. */
  readonly culprit: Operation | undefined;
  /** The acknowledged write that the finding shows to be lost, if any. */
  readonly lost: Operation | undefined;
  readonly folded: boolean;
  readonly nodes: readonly string[];
  /** Every message in the window, drawn or not, in order of sending. */
  readonly sent: readonly TracedMessage[];
  /** Clients, then nodes. */
  readonly lanes: readonly Lane[];
  readonly operations: readonly ShownOperation[];
  /** In order of sending. */
  readonly messages: readonly ShownMessage[];
  readonly notes: readonly TracedNote[];
  readonly lives: readonly Life[];
  readonly faults: readonly FaultSpan[];
  /** The elements of `lives` whose start gets a label. */
  readonly changes: readonly Life[];
  readonly routes: readonly Route[];
  /** Descriptions of the omitted items. */
  readonly leftOut: readonly string[];
}

/** Limits on arrows and notes. Routine messages are omitted if there are more than COMFORTABLE arrows. */
const MAX_MESSAGES = 250;
const MAX_NOTES = 120;
const COMFORTABLE = 60;

/** Selects the events that explain a finding. Without a finding, selects as much of the run as fits. */
export function storyOf(
  { trace, nodes }: MessagesInput,
  anomaly: StoredAnomaly | undefined,
  history: AnalyzedHistory,
): Story {
  const sorted = sortTrace(trace);
  const { faults } = history.spans;
  const named = anomaly === undefined ? [] : proofOf(anomaly, history);
  const times = named.length === 0 ? storyTimes(anomaly) : [];
  const window = times.length > 0 ? windowAround(sorted, times) : windowOf(sorted, faults, named);
  const culprit = culpritOf(named, anomaly);
  const { lanes, operations, leftOut } = castOf(named, operationsIn(window, named, history), nodes, window, culprit);
  const moments = [
    ...changesOf(sorted, faults).flatMap(({ sinceNs, atNs }) => [sinceNs, atNs]),
    ...named.flatMap(({ invoke, completion }) => [invoke.time, completion?.time ?? invoke.time]),
  ];
  const sent = sorted.messages.filter(
    (message) =>
      message.sentNs <= window.toNs && (arrived(message) ? message.arrivedNs : message.sentNs) >= window.fromNs,
  );
  const routes = operations.filter(({ atFault }) => atFault).map((shown) => routeOf(shown, sent, nodes));
  const messages = chooseMessages(sent, { lanes, routes }, moments);
  const states = markOldLeaders(sorted.states);
  const lives = nodes.flatMap((node) => livesOf(states, node, window));
  const changes = lives.filter(({ news }) => news !== '');
  const notes = sorted.notes.filter(
    ({ node, atNs }) => atNs >= window.fromNs && atNs <= window.toNs && nodes.includes(node),
  );
  const moreNotes = notes.length > MAX_NOTES ? [plural(notes.length - MAX_NOTES, 'note')] : [];
  return {
    anomaly,
    window,
    lanes,
    operations,
    routes,
    nodes,
    sent,
    culprit,
    lost: anomaly && lostWriteOf(anomaly, named, culprit, { byKey: history.clientsByKey, nodes }),
    folded: false,
    messages: messages.shown,
    notes: nearest(notes, MAX_NOTES, ({ atNs }) => distance(atNs, moments)),
    lives,
    changes: nearest(changes, MAX_NOTES, ({ major, fromNs }) => (major ? -fromNs : distance(fromNs, moments))),
    faults: faults.filter(({ from, to }) => from <= window.toNs && to >= window.fromNs),
    leftOut: [...messages.leftOut, ...moreNotes, ...leftOut],
  };
}

/** The `named` operations and those that touch the window, in order of invocation. */
function operationsIn({ fromNs, toNs }: Window, named: readonly Operation[], { recorded }: AnalyzedHistory) {
  const touching = recorded.clients.invokedBetween(0, toNs).where((row) => recorded.completedAt(row) >= fromNs);
  // The named objects replace their copies, because the diagram knows them by their identity.
  const byIndex = new Map([...touching, ...named].map((operation) => [operation.invoke.index, operation]));
  return [...byIndex.values()].sort((a, b) => a.invoke.index - b.invoke.index);
}

/** Messages close to one of the `moments`, in nanoseconds, take priority. */
function chooseMessages(
  inWindow: readonly TracedMessage[],
  { lanes, routes }: Pick<Story, 'lanes' | 'routes'>,
  moments: readonly number[],
): { readonly shown: readonly ShownMessage[]; readonly leftOut: readonly string[] } {
  const drawn = new Set(lanes.map(({ id }) => id));
  const essential = new Set(routes.flatMap(keyMessages));
  const carries = (message: TracedMessage): boolean => routes.some(({ carriers }) => carriers.has(message));
  const between = inWindow.filter(({ from, to }) => from !== to && drawn.has(from) && drawn.has(to));
  const telling =
    between.length > COMFORTABLE
      ? between.filter((message) => message.routine !== true || essential.has(message))
      : between;
  const near = nearest(telling, MAX_MESSAGES, (message) => {
    if (essential.has(message)) return -2 - message.sentNs;
    return carries(message) ? -1 : distance(message.sentNs, moments);
  });
  const words = [
    [inWindow.length - between.length, 'message', 'of other clients or from a node to itself'],
    [between.length - telling.length, 'routine message', ''],
    [telling.length - near.length, 'message', 'far in time from the operations and the changes'],
  ] as const;
  return {
    shown: near.map((message, i) => ({ id: `m${i}`, message, carries: carries(message) })),
    leftOut: words.flatMap(([count, noun, which]) =>
      count === 0 ? [] : [`${plural(count, noun)}${which === '' ? '' : ` ${which}`}`],
    ),
  };
}
