import { groupBy } from '../../src/history/group-by.js';
import type { Operation } from '../../src/history/op.js';
import type { Anomaly, AnomalyActor, AnomalyMoment } from '../../src/plugin/checker.js';
import { clip, clipWords, hang, plural, printable, showTime, wrapLines } from './text.js';

export type { Anomaly, AnomalyMoment };
export type { AnomalyLog, AnomalyLogCell, AnomalyLogRow, AnomalyPartition } from '../../src/plugin/checker.js';

/** Maximum length of a verdict's sentence, in characters. */
export const MAX_SENTENCE = 120;

/** How many edges a summary lists, and the maximum length of a reason. */
export const FEW_EDGES = 6;
export const MAX_REASON = 300;
const MAX_MESSAGE = 600;
/** How much of a story is shown. */
export const MAX_MOMENTS = 12;
const MAX_BESIDES = 3;

/** Findings of the same kind. */
export interface FindingGroup<A extends Anomaly = Anomaly> {
  readonly kind: string;
  /** For example "stale read: 16 keys". */
  readonly label: string;
  /** The simplest first. */
  readonly anomalies: readonly A[];
}

/** A finding of a run. `knownAs` has the values of --known that name it, if any do. */
export type Finding = Anomaly & { readonly knownAs?: readonly string[] };

export function isKnown({ knownAs }: Finding): boolean {
  return knownAs !== undefined;
}

/** A finding in one sentence of at most `MAX_SENTENCE` characters. */
export function briefOf({ brief, message }: Pick<Anomaly, 'brief' | 'message'>): string {
  return clip(brief ?? message, MAX_SENTENCE);
}

/** The plain name of a finding's kind, with its code: "lost update (G-single)". */
export function titleOf({ kind, title = kind.replaceAll('-', ' '), code }: Anomaly): string {
  return code === undefined ? title : `${title} (${code})`;
}

/** The key to name beside a finding. A story has its own word for it, such as "partition". */
export function keyToName({ key, story }: Anomaly): Anomaly['key'] {
  return story === undefined ? key : undefined;
}

/** Whether `proofLines` tells a finding in words. */
export function isInWords({ cast, story }: Anomaly): boolean {
  return (cast ?? story) !== undefined;
}

/** What an operation of a proof did: "read x = [1], appended 2 to x, and 3 more steps; committed". */
function actorText({ steps, omitted = 0, outcome }: AnomalyActor): string {
  const more =
    omitted === 0 ? [] : [steps.length === 0 ? plural(omitted, 'step') : `and ${plural(omitted, 'more step')}`];
  return [[...steps, ...more].join(', '), outcome].filter(Boolean).join('; ');
}

/** The events that a finding names: those of its proof, its culprit, its cast and the ends of its edges. */
export function eventsNamed({ ops, culprit, cast = [], edges = [] }: Anomaly): readonly number[] {
  const ends = edges.flatMap(({ from, to }) => [from, to]);
  return [...ops, ...(culprit === undefined ? [] : [culprit]), ...cast.map(({ event }) => event), ...ends];
}

/** The times in the story of a finding, in order and in nanoseconds. They place a finding that has no operations. */
export function storyTimes(anomaly: Anomaly | undefined): readonly number[] {
  return anomaly?.story?.flatMap(({ time }) => time ?? []) ?? [];
}

/** The operation that an event invokes or completes. */
export function operationAt(operations: readonly Operation[], event: number | undefined): Operation | undefined {
  return operations.find(({ invoke, completion = invoke }) => invoke.index === event || completion.index === event);
}

/** Lists at most `limit` edges of a finding as printable lines: `#4 → #9  reason`, or `T1 before T2: reason`. */
function edgeLines({ edges = [], cast = [] }: Anomaly, width: number, limit = Infinity): readonly string[] {
  const names = new Map(cast.map((actor) => [actor.event, actor.name]));
  const name = (event: number): string => printable(names.get(event) ?? `#${event}`);
  const rows = edges.map(({ from, to, reason }): Row => {
    const head = cast.length === 0 ? `#${from} → #${to}  ` : `${name(from)} must precede ${name(to)}: `;
    return [head, reason];
  });
  return aligned(rows, width, limit, 'more edge');
}

/**
 * The proof of a finding as printable lines. If it has a cast: what each did, the edges, and why that is wrong.
 * Otherwise its story, or only the edges. `limit` applies to the cast and to the edges, and a finite one shortens the
 * message.
 */
export function proofLines(anomaly: Anomaly, width: number, limit = Infinity): readonly string[] {
  const { cast = [], message, rule = '' } = anomaly;
  const edges = edgeLines(anomaly, width, limit);
  if (cast.length === 0) return [...storyLines(anomaly, width), ...edges];
  const rows = cast.map((actor): Row => {
    const where = [`#${actor.event}`, actor.by ?? []].flat().join(', ');
    return [`${printable(actor.name)} `, `(${where}) ${actorText(actor)}`];
  });
  // Further lines of the message are details, which would come between the story and its moral.
  const [story, ...details] = (limit === Infinity ? message : clipWords(message, MAX_MESSAGE)).split('\n');
  const why = [`${story} ${rule}`, ...details].join('\n');
  return [
    ...aligned(rows, width, limit, 'more operation'),
    ...edges,
    ...wrapLines(why, width),
    ...scriptLines(anomaly),
  ];
}

/** The sentence that introduces a script. */
export function scriptIntro(script: NonNullable<Anomaly['script']>): string {
  const sessions = new Set(script.map(({ session }) => session)).size;
  return `To see it yourself, open ${plural(sessions, 'SQL session')} and paste these statements, in this order:`;
}

/** Its lines are never wrapped, because they are for pasting. */
function scriptLines({ script }: Anomaly): readonly string[] {
  if (script === undefined) return [];
  const lines = script.flatMap(({ session, lines: ofTurn }) => [`-- ${session}`, ...ofTurn.map((line) => `  ${line}`)]);
  return [scriptIntro(script), ...lines.map((line) => printable(line))];
}

function storyLines({ story = [] }: Anomaly, width: number): readonly string[] {
  const rows = story.map(({ time, text, event }): Row => {
    const when = time === undefined ? '' : `${showTime(time).padStart(9)}  `;
    return [when, event === undefined ? text : `${text} (#${event})`];
  });
  return aligned(rows, width, MAX_MOMENTS, 'more step');
}

type Row = readonly [head: string, text: string];

function aligned(rows: readonly Row[], width: number, limit: number, more: string): readonly string[] {
  const shown = rows.slice(0, rows.length > limit ? limit - 1 : limit);
  const widest = shown.reduce((most, [head]) => Math.max(most, head.length), 0);
  const lines = shown.flatMap(([head, text]) =>
    hang(head.padEnd(widest), printable(clip(text.trim(), MAX_REASON) || '–'), width),
  );
  return shown.length < rows.length ? [...lines, `and ${plural(rows.length - shown.length, more)}`] : lines;
}

/** A search that could not narrow a violation to a proof names only the event at which it failed. */
export function hasProof({ kind, ops }: Anomaly): boolean {
  return ops.length > (kind === 'not-linearizable' ? 1 : 0);
}

/** Moves the finding of the headline to the front. The others keep their order. */
export function leadFirst<A extends Anomaly>(anomalies: readonly A[]): readonly A[] {
  return [...new Set([...simplestFirst(anomalies).slice(0, 1), ...anomalies])];
}

/**
 * Sorts findings by rank, then by the size of their proof. Ties keep their order; those without a proof are last.
 * Known findings come after all others.
 */
export function simplestFirst<A extends Anomaly>(anomalies: readonly A[]): readonly A[] {
  const size = (anomaly: A): number => (hasProof(anomaly) ? anomaly.ops.length : Number.MAX_SAFE_INTEGER);
  return anomalies.toSorted(
    (a, b) => Number(isKnown(a)) - Number(isKnown(b)) || (a.rank ?? 0) - (b.rank ?? 0) || size(a) - size(b),
  );
}

/** Moves the simplest finding of each kind ahead of all others. */
export function examplesFirst<A extends Anomaly>(anomalies: readonly A[]): readonly A[] {
  return [...new Set([...groupFindings(anomalies).flatMap((group) => group.anomalies.slice(0, 1)), ...anomalies])];
}

/** The first few other kinds beside a story. A broker often loses, repeats and reorders messages in one run. */
export function besidesStory<A extends Anomaly>(anomalies: readonly A[]): readonly FindingGroup<A>[] {
  const [first, ...others] = groupFindings(anomalies);
  return first?.anomalies[0]?.story === undefined ? [] : others.slice(0, MAX_BESIDES);
}

/** Groups findings by their part, or else by kind. The first finding of the first group is the simplest of all. */
export function groupFindings<A extends Anomaly>(anomalies: readonly A[]): readonly FindingGroup<A>[] {
  return [...groupBy(simplestFirst(anomalies), ({ part, kind }) => part ?? kind)].map(([kind, ofKind]) => {
    const keys = new Set(ofKind.flatMap(({ key }) => key ?? [])).size;
    const count = keys > 0 ? plural(keys, 'key') : plural(ofKind.length, 'finding');
    const first = ofKind[0];
    const note = isKnown(first) ? ' (known)' : '';
    return { kind, label: `${titleOf(first)}: ${first.tally ?? count}${note}`, anomalies: ofKind };
  });
}
