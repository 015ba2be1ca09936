import { z } from 'zod';
import { commonestErrorOf } from '../../../src/history/commonest-error-of.js';
import { storingTiers } from '../../../src/control/tiers.js';
import { groupBy } from '../../../src/history/group-by.js';
import { groupsNote } from '../../../src/history/notes.js';
import type { Operation } from '../../../src/history/op.js';
import { isRace } from '../../../src/history/race-scenes.js';
import { servedInPart } from '../../../src/history/served-in-part.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import { isLine } from '../../../src/line-kinds.js';
import { lastTrace, traceMessage } from '../../../src/log-tail.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { decisiveFindings } from '../../analysis/results.js';
import { placeLines, type LogLine } from '../../analysis/log-lines.js';
import { logText } from '../../shared/log-text.js';
import { groupWords } from '../../analysis/cut-words.js';
import { leadersOf, type LeaderSpan } from '../../analysis/spans.js';
import { clip, plural, showCount, showMs } from '../../shared/text.js';
import type { LogFile } from '../../store/node-logs.js';
import type { StoredResults } from '../../store/schema.js';
import { isDiskError } from './disk-errors.js';
import type { Diagnosis, Evidence } from './evidence.js';
import { faultSentence, moment } from './fault-phrase.js';
import { damageOf, damageText, mainDamage, type Damage } from './power-damage.js';

/** The phase in which the system made no progress. Times are in nanoseconds on the run's clock. */
interface Standstill extends Evidence {
  readonly from: number;
  readonly to: number;
  /** The group whose leaders these are. Undefined for those of the whole system. */
  readonly group: string | undefined;
  /** The leaders of the whole run up to the end of the phase, and those within it. */
  readonly leadersSoFar: readonly LeaderSpan[];
  readonly leaders: readonly LeaderSpan[];
  /** The fault on each node outside the quorum during the core phase. */
  readonly ailments: Readonly<Record<string, string>>;
}

type Quote = Pick<LogLine, 'source' | 'text'>;

/** The lines of the nodes' logs that may explain a standstill. */
interface UnusualLogs {
  readonly dated: readonly LogLine[];
  /** The last lines of each log that has no timestamps. */
  readonly undated: readonly Quote[];
  readonly sourcesOf: (node: string | undefined) => readonly string[];
}

/** A healthy cluster holds a few elections for each fault, and most have a winner. */
const MANY_ELECTIONS = 50;
const FEW_WON = 0.1;
const SHORT_ELECTION_MS = 250;
const MANY_LEADERS = 4;
const AT_ONCE_NS = 1000 * NS_PER_MS;
/** Maximum number of characters quoted from an error or a log. */
const MAX_QUOTE = 100;
/** The folders of an absolute path, if it has at least three. */
const FOLDERS = /(?<![\w/:.])(\/[^\s/]+){3,}(?=\/)/g;
/** An unexpected exit with the end of its log: `exit code 1: Error: bad checksum`. */
const EXIT_WITH_TAIL = /^(.*?): (.*)$/s;
/** The runner's warning about a node: `not up after healing: n2: no answer`. */
const NOT_UP = /^not up after healing: ([^:]+)/;
const READ_THE_LOGS = "Read the nodes' logs in the report. If the system is only slow, raise --liveness-bound.";
const AILMENT_WORDS: Readonly<Record<string, string>> = {
  cut: 'it was cut off',
  deaf: 'it could not hear the others',
  mute: 'the others could not hear it',
  disk: 'its disk hung',
};
const corePhase = z.object({ ailments: z.record(z.string(), z.string()) });

/** Diagnoses a stuck run with the first matching rule, and quotes the most common log warning or client error. */
export async function stuckCause(evidence: Evidence): Promise<Diagnosis> {
  const standstill = standstillOf(evidence);
  const ofGroups = currentGroups(evidence).map((group) => standstillOf(evidence, group));
  const all = [standstill, ...ofGroups];
  const inAny = (rule: (one: Standstill) => Diagnosis | undefined) =>
    all.map(rule).find((found) => found !== undefined);
  const crash = crashCause(evidence.results.nodes);
  const specific =
    nodesDown(standstill) ?? onlyPrimary(standstill) ?? inAny(sickLeader) ?? failedElections(standstill, ofGroups);
  // Healing restarts crashed nodes, so a crash is the cause only if nothing more specific fits.
  if (specific === undefined && crash !== undefined) return crash;
  const diagnosis =
    specific ??
    lostFile(standstill) ??
    lastingDiskError(standstill) ??
    inAny(unstableLeader) ??
    inAny(noLeader) ??
    leftBehind(standstill) ??
    idleLeader(standstill);
  const story = quorumStory(standstill);
  // While nodes are down, the logs are full of warnings about them.
  const line = story.length > 0 ? undefined : await tellingLine(standstill);
  const quote = crash?.cause ?? line ?? commonestAnswer(standstill);
  const sentences = [...story, diagnosis?.cause ?? [], quote].flat();
  return { cause: sentences.join(' '), advice: diagnosis?.advice ?? READ_THE_LOGS };
}

/** If a round has left a quorum stuck, tells of the kill that left it alone, and of the faults that followed. */
function quorumStory({ history, results, ailments, from }: Standstill): readonly string[] {
  if (Object.keys(ailments).length === 0) return [];
  const kill = history.faults.find((fault) => fault.from < from && from < fault.undoing);
  if (kill === undefined) return [];
  const later = history.faults.filter((fault) => kill.from < fault.from && fault.from < from);
  const sentenceOf = (fault: typeof kill): string => faultSentence(fault, { nodes: results.nodes.length }, history);
  return [sentenceOf(kill), 'At first, the other nodes took writes by themselves.', ...later.map(sentenceOf)];
}

/** Names one of the nodes whose program exited unexpectedly, if there is one. */
export function crashCause(nodes: StoredResults['nodes']): Diagnosis | undefined {
  const [node, ...others] = nodes.filter(({ unexpectedExits }) => unexpectedExits.length > 0);
  if (node === undefined) return undefined;
  const more = others.length === 0 ? '' : ` So did ${plural(others.length, 'other node')}.`;
  return {
    cause: `${node.name} crashed ${crashOf(nodes, node.name)}.${more}`,
    advice: `Read the end of its log, in nodes/${node.name}/log of the run's folder.`,
  };
}

/** How a node's program last exited unexpectedly, as in `(exit code 1): "bad checksum"`. Undefined if it never did. */
export function crashOf(nodes: StoredResults['nodes'], name: string): string | undefined {
  const exit = nodes.find((node) => node.name === name)?.unexpectedExits.at(-1);
  if (exit === undefined) return undefined;
  const [, how = '', tail = ''] = EXIT_WITH_TAIL.exec(exit) ?? [];
  const lines = tail.trim().split('\n');
  const line = traceMessage(tail) ?? lines.findLast((text) => isLine(text, 'error')) ?? lines.at(-1);
  return line ? `(${how}): "${quoted(logText(line))}"` : `(${how})`;
}

/** Shortens paths first, because the reason for an error often follows one. */
function quoted(text: string): string {
  return text.length <= MAX_QUOTE ? text : clip(text.replace(FOLDERS, '…'), MAX_QUOTE);
}

/** A group that has lost all its members needs no leader. */
function currentGroups({ history }: Evidence): readonly string[] {
  return Object.keys(history.notes.map(groupsNote).findLast((note) => note !== undefined) ?? {});
}

/** ` rs0` or ` of rs0`, and nothing for the whole system. */
function ledWords({ group }: Standstill, preposition = ''): string {
  return group === undefined ? '' : `${preposition} ${groupWords(group)}`;
}

function standstillOf(evidence: Evidence, group?: string): Standstill {
  const { recorded, spans } = evidence.history;
  const index = decisiveFindings(evidence.results)[0]?.ops[0];
  const start = recorded.event(index ?? -1);
  const from = start?.time ?? 0;
  const to = spans.phases.find((phase) => phase.from > from)?.from ?? spans.end;
  const leadersSoFar = leadersOf(spans, group).filter((leader) => leader.from < to);
  const leaders = leadersSoFar.filter((leader) => leader.to > from);
  return {
    ...evidence,
    group,
    from,
    to,
    leadersSoFar,
    leaders,
    ailments: corePhase.safeParse(start?.value).data?.ailments ?? {},
  };
}

function nodesDown({ results, history }: Standstill): Diagnosis | undefined {
  const down = results.troubles.flatMap((trouble) => NOT_UP.exec(trouble)?.[1] ?? []);
  if (down.length === 0) return undefined;
  const sentence = `${clip(down.join(', '), MAX_QUOTE)} did not come back after the faults.`;
  const damage = damageSinceServed(down, history);
  if (damage.length > 0) {
    return {
      cause: `${sentence} There had been a power failure. ${damageText(damage, { namesNodes: true, decimals: 1 })}`,
      advice: `Read the log of ${down[0] ?? ''}, and check whether it can start without that data.`,
    };
  }
  return {
    cause: sentence,
    advice: `Read the log of ${down[0] ?? ''}. If it only starts slowly, raise --liveness-bound.`,
  };
}

/** What power failures have done to the data of these nodes since their clients were last served. */
function damageSinceServed(nodes: readonly string[], history: Evidence['history']): readonly Damage[] {
  const { sentTo } = history.recorded.table;
  const cuts = nodes.flatMap((node) => {
    const served = lastSuccess(history, (row) => sentTo(row) === node);
    return history.powerCuts.filter((cut) => cut.node === node && cut.time > served - AT_ONCE_NS);
  });
  return cuts.flatMap((cut) => damageOf(cut)).filter(({ isMinor }) => !isMinor);
}

/** Finds clients that keep sending an operation to nodes that never serve it, while other nodes still do. */
function onlyPrimary({ history, results, from }: Standstill): Diagnosis | undefined {
  const attemptsByFinding = decisiveFindings(results)
    .map(({ ops }) => invokedBy(ops, history))
    .filter((attempts) => attempts.length > 0);
  const part = servedInPart(oneOfEachSort(history)).find(({ f, never }) => {
    const isMisdirected = ({ invoke }: Operation): boolean => invoke.f === f && never.includes(invoke.node ?? '');
    return attemptsByFinding.some((attempts) => attempts.every(isMisdirected));
  });
  if (part === undefined) return undefined;
  const { names, f } = history.recorded.table;
  const isStillServed = lastSuccess(history, (row) => names[f[row] as number] === part.f) >= from;
  if (!isStillServed) return undefined;
  return {
    cause: `In the whole run, ${part.f} succeeded only at ${part.at.join(', ')}.`,
    advice: 'If only a primary accepts it, the client must send it there: see docs/guide/your-own-system.md.',
  };
}

/** One operation can stand for all that have its name, its node and its outcome. */
function oneOfEachSort({ clients, recorded: { table } }: Evidence['history']): readonly Operation[] {
  const byNode = [...clients.groupBy(table.sentTo).values()];
  const byName = byNode.flatMap((calls) => [...calls.groupBy((row) => table.f[row]).values()]);
  const sorts = byName.flatMap((calls) => [...calls.groupBy((row) => table.outcome[row]).values()]);
  const firstRows = sorts.map(({ rows }) => rows[0] as number);
  return firstRows.sort((a, b) => a - b).map((row) => table.operation(row));
}

function sickLeader(standstill: Standstill): Diagnosis | undefined {
  const node = steadyLeader(standstill) ?? '';
  const ailment = AILMENT_WORDS[standstill.ailments[node] ?? ''];
  if (ailment === undefined) return undefined;
  return {
    cause: `${node} stayed leader${ledWords(standstill, ' of')} although ${ailment}, and no other node took over.`,
    advice: 'Check that a leader steps down when it cannot commit, and that the others can replace it.',
  };
}

function failedElections(standstill: Standstill, ofGroups: readonly Standstill[]): Diagnosis | undefined {
  const { exercised: { elections = 0, electionsWon: won } = {}, faults, nodes, rounds } = standstill.results;
  // While an election is steered, every node may stand in vain once per timeout.
  const steeredMs = faults.filter(isRace).reduce((sum, { fromMs, toMs }) => sum + (toMs ?? fromMs) - fromMs, 0);
  const unsteered = elections - (nodes.length * steeredMs) / (rounds?.unitMs ?? SHORT_ELECTION_MS);
  if (won === undefined || unsteered < MANY_ELECTIONS || won > unsteered * FEW_WON) return undefined;
  const electing = ofGroups.length > 0 ? ofGroups : [standstill];
  if (electing.every((one) => steadyLeader(one) !== undefined)) return undefined;
  return {
    cause: `Elections keep failing: the nodes started ${showCount(elections)} and won ${showCount(won)}.`,
    advice: 'Check that candidates wait a random time before they retry, and do not disturb a working leader.',
  };
}

/** Explains why nodes that restarted after a power failure do not serve. `outageStory` covers a single node. */
function lostFile({ history, results }: Standstill): Diagnosis | undefined {
  if (results.nodes.length < 2) return undefined;
  const served = lastSuccess(history, () => true);
  const cuts = history.powerCuts.filter(({ time }) => Math.abs(time - served) < AT_ONCE_NS);
  const damage = mainDamage(cuts.flatMap((cut) => damageOf(cut)));
  if (damage.length === 0) return undefined;
  return {
    cause: `Nothing succeeded after a power failure. ${damageText(damage, { namesNodes: true, decimals: 1 })}`,
    advice: "Check whether the nodes can recover without that data. The report's list of faults has all that was lost.",
  };
}

/** Finds a disk error with which the writes of the only stuck node ended. */
function lastingDiskError(standstill: Standstill): Diagnosis | undefined {
  const { history, results } = standstill;
  const node = onlyStuckNode(standstill);
  if (node === undefined) return undefined;
  const { recorded } = history;
  const lastWrite = lastSuccess(history, (row) => recorded.changesData(row) && recorded.table.sentTo(row) === node);
  const errors = history.faults.filter((fault) => isDiskError(fault) && fault.targets.includes(node));
  const error = errors.find(({ from, to }) => from - AT_ONCE_NS < lastWrite && lastWrite < to);
  if (error === undefined) return undefined;
  const errorSentence = faultSentence(error, { nodes: results.nodes.length }, history);
  return {
    cause: `${errorSentence} No write succeeded at ${node} after that.`,
    advice: 'A store may refuse writes after a disk error until it is opened again. If so, let the program exit.',
  };
}

function unstableLeader(standstill: Standstill): Diagnosis | undefined {
  const { leaders, from, to } = standstill;
  const count = new Set(leaders.map(({ node, term }) => `${node} ${term}`)).size;
  if (count < MANY_LEADERS) return undefined;
  return {
    cause: `No leader${ledWords(standstill, ' of')} lasts: there were ${count} in ${showMs((to - from) / NS_PER_MS)}.`,
    advice: "Find out from the nodes' logs in the report why each leader stepped down.",
  };
}

/** A system that never had a leader may not need one. */
function noLeader(standstill: Standstill): Diagnosis | undefined {
  const { history, group, leadersSoFar, from, to } = standstill;
  const last = leadersSoFar.at(-1);
  if (last === undefined || last.to > (from + to) / 2) return undefined;
  // Writes that succeed show a leader that the monitor has missed, unless they may have gone to another group.
  const { recorded } = history;
  const isWriteInTime = (row: number): boolean => recorded.completedAt(row) <= to && recorded.changesData(row);
  if (group === undefined && lastSuccess(history, isWriteInTime) > Math.max(from, last.to)) return undefined;
  const length = showMs((to - last.to) / NS_PER_MS);
  return {
    cause: `No node led${ledWords(standstill)} for ${length} after ${last.node} stopped leading.`,
    advice: "Find out from the nodes' logs in the report why no election succeeds.",
  };
}

/** Finds a single node that serves nothing while the leader's clients are served. */
function leftBehind(standstill: Standstill): Diagnosis | undefined {
  const { history, from, to, leadersSoFar, results } = standstill;
  const node = onlyStuckNode(standstill);
  const leader = steadyLeader(standstill);
  if (node === undefined || leader === undefined) return undefined;
  const { recorded } = history;
  const { outcome, sentTo } = recorded.table;
  const lastServed = (name: string): number | undefined => {
    const isServed = (row: number): boolean => outcome[row] === OUTCOME.ok && sentTo(row) === name;
    const last = history.clients.rows.findLast((row) => isServed(row) && recorded.invokedAt(row) < to);
    return last === undefined ? undefined : recorded.invokedAt(last);
  };
  const since = lastServed(node);
  if (since === undefined || since >= from || (lastServed(leader) ?? 0) < from) return undefined;
  const wasLeader = leadersSoFar.findLast((span) => span.from <= since)?.node === node;
  const sentences = [`${node} last served a client at ${moment(since)}${wasLeader ? ', when it was the leader' : ''}.`];
  const fault = history.faults.find(({ targets, undoing }) => targets.includes(node) && undoing > since);
  if (fault !== undefined) sentences.push(faultSentence(fault, { nodes: results.nodes.length }, history));
  sentences.push(`In the end, ${leader} was the leader and served its clients.`);
  return {
    cause: sentences.join(' '),
    advice: `Read the logs of ${node} and ${leader} in the report. If ${node} is only slow, raise --liveness-bound.`,
  };
}

function idleLeader(standstill: Standstill): Diagnosis | undefined {
  const node = steadyLeader(standstill);
  if (node === undefined || standstill.history.spans.groups.length > 0) return undefined;
  // A leader of one tier says nothing about the other tiers that the clients need.
  const stores = storingTiers(standstill.results.tiers ?? []);
  if (stores.some(({ nodes }) => !nodes.includes(node))) return undefined;
  return {
    cause: `${node} was leader, so the problem is not a missing election.`,
    advice: `Read the log of ${node} in the report. If the system is only slow, raise --liveness-bound.`,
  };
}

/** The node that led for most of the standstill, without a break. */
function steadyLeader({ leaders, from, to }: Standstill): string | undefined {
  return leaders.find((leader) => Math.min(leader.to, to) - Math.max(leader.from, from) > (to - from) / 2)?.node;
}

/** Quotes the line of a log that says the most about the standstill. */
async function tellingLine(standstill: Standstill): Promise<string | undefined> {
  const files = (await standstill.readLogs?.())?.filter(({ node }) => node !== undefined) ?? [];
  const logs = unusualLogs(files, standstill);
  const node = onlyStuckNode(standstill);
  const line = uncaughtError(files, node) ?? commonestWarning(logs, standstill) ?? lastError(logs, node);
  return line && `${line.source} logged "${quoted(line.text)}".`;
}

/** A program whose main thread has died may live on. The warnings of its peers are then only a consequence. */
function uncaughtError(files: readonly LogFile[], node: string | undefined): Quote | undefined {
  for (const { source, lines } of files.filter((file) => file.node === node)) {
    const trace = lastTrace(lines.join('\n'));
    if (trace?.isUncaught === true && trace.later.length === 0) return { source, text: logText(trace.message) };
  }
  return undefined;
}

/** The nodes' logs up to the end of the standstill. A line that also came before the first fault is routine. */
function unusualLogs(logs: readonly LogFile[], { history, results, to }: Standstill): UnusualLogs {
  const { lines, undated } = placeLines(logs, history.recorded, results.zeroWallMs ?? 0);
  const firstFaultNs = history.faults[0]?.from ?? -Infinity;
  const routine = new Set(lines.filter(({ time }) => time < firstFaultNs).map(shapeOf));
  return {
    dated: lines.filter((line) => line.time < to && !routine.has(shapeOf(line))),
    undated: undated.flatMap(({ source, lines: texts }) => texts.slice(-20).map((text) => ({ source, text }))),
    sourcesOf: (name) => logs.filter(({ node }) => node === name).map(({ source }) => source),
  };
}

function commonestWarning({ dated, undated }: UnusualLogs, { from }: Standstill): Quote | undefined {
  const during = dated.filter(({ time }) => time >= from);
  const warnings = [...during, ...undated].filter(({ text }) => isLine(text, 'error', 'complaint', 'warning'));
  const groups = groupBy(warnings, (warning) => warning.source + shapeOf(warning));
  return [...groups.values()].sort((a, b) => b.length - a.length)[0]?.at(-1);
}

function lastError({ dated, sourcesOf }: UnusualLogs, node: string | undefined): Quote | undefined {
  const sources = sourcesOf(node);
  return dated.findLast(({ source, text }) => sources.includes(source) && isLine(text, 'errorLevel'));
}

/** Lines that differ only in numbers count as the same. */
function shapeOf({ text }: Quote): string {
  return text.replace(/\d+/g, '');
}

/** The node at which all the fruitless attempts were made, if there is only one. */
function onlyStuckNode({ history, results }: Standstill): string | undefined {
  const events = decisiveFindings(results).flatMap(({ ops }) => ops);
  const attempts = invokedBy(events, history);
  const [node, ...others] = new Set(attempts.map(({ invoke }) => invoke.node));
  return others.length === 0 ? node : undefined;
}

/** The client operations that these events invoke. */
function invokedBy(events: readonly number[], history: Evidence['history']): readonly Operation[] {
  const named = new Set(events);
  return history.operationsAt(events).filter(({ invoke }) => named.has(invoke.index));
}

/** When the last successful operation ended whose row passes a test. -Infinity if there is none. */
function lastSuccess({ recorded }: Evidence['history'], test: (row: number) => boolean): number {
  const { events, outcome } = recorded.table;
  const last = events.findLast((event) => event % 2 === 1 && outcome[event >> 1] === OUTCOME.ok && test(event >> 1));
  return last === undefined ? -Infinity : recorded.completedAt(last >> 1);
}

function commonestAnswer({ history, from, to }: Standstill): string {
  const attempts = history.clients.invokedBetween(from, to).where((row) => history.recorded.invokedAt(row) < to);
  const error = commonestErrorOf(attempts);
  if (error === undefined) return 'The clients got no error.';
  return `The clients' most common error was "${quoted(error.text)}".`;
}
