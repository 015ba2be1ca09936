import { clocksNote, phaseStart } from '../../../src/history/notes.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { secretHider } from '../../deployed/secrets.js';
import { logText, placeLines } from '../../analysis/log-lines.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { MAX_SENTENCE } from '../../shared/findings.js';
import { clip, plural, printable, showMs } from '../../shared/text.js';
import type { LogSize, NodeLog } from '../../store/log-growth.js';
import type { StoredLogPatterns, StoredPlan } from '../../store/schema.js';
import { faultPhrase } from './fault-phrase.js';
import { EXCUSES, excusing, type Excuse } from './log-excuses.js';
import { matchesIn, type LogMatch } from './log-matches.js';

/** The kind of every finding. A plug-in's checker may have the name `logs` too. */
export const LOGGED = 'logged-failure';
const MAX_QUOTE = 300;
/** The search of a log ends after this many lines that count. */
const MAX_MATCHES = 100;
const MAX_FINDINGS = 20;
const SEQUEL_NS = 1000 * NS_PER_MS;
/** A wrong answer says more than a crash, so it gets the headline. */
const RANK = 1000;

/** What the search needs besides the plan and the history. */
export interface LogFacts {
  /** Returns the whole logs of the nodes. Absent if the run keeps none. */
  readonly nodeLogs?: (() => readonly NodeLog[]) | undefined;
  readonly zeroWallMs?: number | undefined;
}

/** A match, with the first event after it and its time in nanoseconds, where known. */
interface Sighting extends Pick<NodeLog, 'node' | 'path'>, Omit<LogMatch, 'before'> {
  readonly event: number | undefined;
  readonly time: number | undefined;
  readonly excuse: Excuse | undefined;
}

/** Returns the checker for the patterns of a plan, if it has any. Unlike other checkers, it reads files. */
export function logCheckers(plan: StoredPlan, facts: LogFacts): readonly Checker[] {
  const { logPatterns } = plan;
  if (logPatterns === undefined) return [];
  const description = "No line in the nodes' logs matches the system's logPatterns.";
  const check: Checker['check'] = (history) =>
    checkLogs(plan, logPatterns, new AnalyzedHistory(history, plan.nemesisTraits), facts);
  return [{ name: 'logs', description, judges: 'safety', check }];
}

async function checkLogs(
  plan: StoredPlan,
  patterns: StoredLogPatterns,
  history: AnalyzedHistory,
  { nodeLogs, zeroWallMs }: LogFacts,
): Promise<CheckResult> {
  const logs = (nodeLogs?.() ?? []).toSorted((a, b) => a.path.localeCompare(b.path));
  if (logs.length === 0) return { valid: true, summary: 'nothing was searched: the run has no logs', anomalies: [] };
  const sightingsIn = sighting(plan, patterns, history, zeroWallMs);
  const counted: Sighting[] = [];
  const excused = new Map<string, Sighting>();
  let excusedLines = 0;
  for (const log of logs) {
    const limit = counted.length + MAX_MATCHES;
    for await (const one of sightingsIn(log)) {
      const group = `${one.node} ${one.excuse}`;
      if (one.excuse === undefined) counted.push(one);
      else excused.set(group, excused.get(group) ?? one);
      if (one.excuse !== undefined) excusedLines++;
      if (counted.length === limit) break;
    }
  }
  const aside = excusedLines === 0 ? '' : `; ${plural(excusedLines, 'matching line')} set aside`;
  const searched = `${plural(logs.length, 'log')} searched for ${plural(patterns.found.length, 'pattern')}${aside}`;
  if (counted.length === 0) return { valid: true, summary: searched, anomalies: [...excused.values()].map(remarkOf) };
  counted.sort((a, b) => (a.time ?? Infinity) - (b.time ?? Infinity) || 0);
  // Lines that differ only in numbers are the same finding.
  const sameAs = ({ node, text }: Sighting): string => `${node} ${text.slice(0, MAX_QUOTE).replace(/\d+/g, '')}`;
  const firsts = new Set(new Map(counted.toReversed().map((one) => [sameAs(one), one])).values());
  const shown = counted.filter((one) => firsts.has(one)).slice(0, MAX_FINDINGS);
  const affected = new Set(counted.map(({ node }) => node)).size;
  return {
    valid: false,
    summary: `${plural(affected, 'node')} logged a failure (${searched})`,
    anomalies: shown.map((one) => findingOf(one, faultBefore(one, plan, history))),
    extent: { unit: 'node', total: plan.nodes, affected, state: 'logged a failure' },
    details: { cause: faultBefore(counted[0] as Sighting, plan, history) },
  };
}

/** Returns a function that yields the matches of a log, each with its place in the run and its excuse. */
function sighting(
  plan: StoredPlan,
  patterns: StoredLogPatterns,
  history: AnalyzedHistory,
  zeroWallMs: number | undefined,
) {
  const { ops } = history;
  const excuseOf = excusing(plan, history);
  const [load = 0, done = Infinity] = [phaseStart(ops, 'load')?.index, phaseStart(ops, 'done')?.index];
  const clocks = [...ops.filter((op) => clocksNote(op) !== undefined), ...ops.slice(-1)];

  return async function* (log: NodeLog): AsyncGenerator<Sighting> {
    const { node, path, sizes } = log;
    // For a log that is copied from a host at the end, only its timestamps say when a line was written.
    const wasWatched = (sizes[0]?.[0] ?? done) < done;
    const byStamp = (lines: readonly string[]): number | undefined =>
      zeroWallMs === undefined
        ? undefined
        : placeLines([{ source: node, node, lines, omitted: 0 }], clocks, zeroWallMs).lines.at(-1)?.time;
    // A container may print an old log from its volume, and do so again at each start.
    const old = new Set<string>();
    let [next, complained] = [0, -Infinity];
    for await (const { before, ...match } of matchesIn(log, patterns)) {
      while (next < sizes.length && (sizes[next] as LogSize)[2] <= match.byte) next++;
      const [event, ms] = (wasWatched ? sizes[next] : undefined) ?? [];
      const time = ms === undefined ? undefined : ms * NS_PER_MS;
      if (plan.deployed !== undefined && event !== undefined && event <= load) old.add(match.text);
      const isLate = sizes.length > 0 && next === sizes.length;
      // A program that gives up on its files goes on to report its own abort.
      const isSequel = time !== undefined && time <= complained + SEQUEL_NS;
      const direct = isLate ? 'late' : old.has(match.text) ? 'early' : excuseOf(node, match.text, time);
      if (direct === 'complaint') complained = time ?? complained;
      const excuse = direct ?? (isSequel ? 'complaint' : undefined);
      const stamped = excuse === undefined && !wasWatched ? byStamp([...before, match.text]) : undefined;
      yield { ...match, node, path, event, time: time ?? stamped, excuse };
    }
  };
}

function findingOf(one: Sighting, cause: string): Anomaly {
  const { node, path, line } = one;
  return {
    kind: LOGGED,
    brief: `${node} logged "${quoteOf(one, MAX_SENTENCE - `${node} logged "".`.length)}".`,
    message: `${node} logged "${quoteOf(one, MAX_QUOTE)}" at ${path}:${line}. ${cause}`,
    advice: `Read ${path}:${line} in the run's folder. If the line is deliberate, add it to ignoredLogPatterns.`,
    ops: [],
    rank: RANK,
  };
}

/** Only a line that may well show a bug gets a brief, which makes it a warning. */
function remarkOf(one: Sighting): Anomaly {
  const { node, path, line, excuse = 'late' } = one;
  const why = `The line does not count, because it was written ${EXCUSES[excuse]}.`;
  const isDoubtful = excuse === 'tainted' || excuse === 'unplaced';
  const message = `${node} logged "${quoteOf(one, MAX_QUOTE)}" at ${path}:${line}. ${why}`;
  const brief = `${path}:${line} matches logPatterns, but a fault of that node's disk may explain it.`;
  return { kind: 'excused-line', message, ops: [], ...(isDoubtful && { brief }) };
}

/** Returns the line without its timestamp and passwords. A long one is cut so that the match stays. */
function quoteOf({ text, pattern }: Sighting, width: number): string {
  const hidden = secretHider([])(text).trim();
  const short = logText(hidden);
  const line = (pattern.test(short) || hidden.startsWith('{') ? short : hidden).replace(/(?<=\w)\.$/, '');
  const at = line.search(pattern);
  return clip(printable(line.length > width && at > width / 2 ? `…${line.slice(at - width / 4)}` : line), width);
}

/** Names the last fault that began before a line, and the node's own last fault if that is another. */
function faultBefore({ node, event, time }: Sighting, plan: StoredPlan, history: AnalyzedHistory): string {
  const { faults } = history;
  if (faults.length === 0) return 'No fault was injected.';
  if (time === undefined) return 'The line has no timestamp, so the fault before it is unknown.';
  const begun = faults.filter((fault) => (event === undefined ? fault.from <= time : fault.startIndex < event));
  const { leaders } = history.spans;
  // A single node is called by its name, not "all nodes".
  const all = plan.nodes > 1 ? plan.nodes : Infinity;
  const [last, lastAtNode] = [begun.at(-1), begun.findLast(({ targets }) => targets.includes(node))];
  const [latest, earlier] = [last, lastAtNode === last ? undefined : lastAtNode].map((fault) => {
    if (fault === undefined) return undefined;
    const start = history.ops[fault.startIndex]?.time ?? 0;
    const length = Number.isFinite(fault.undoing) ? ` for ${showMs((fault.undoing - fault.from) / NS_PER_MS)}` : '';
    const phrase = faultPhrase(fault, leaders.findLast(({ from }) => from <= start)?.node, all, length);
    return `began about ${showMs(Math.max(0, time - start) / NS_PER_MS)} earlier: ${phrase.replace(/^./, lowercase)}.`;
  });
  if (latest === undefined) return 'The line came before the first fault.';
  return `The last fault ${latest}${earlier === undefined ? '' : ` The last one at ${node} ${earlier}`}`;
}

function lowercase(text: string): string {
  return text.toLowerCase();
}
