import { groupBy } from '../../../src/history/group-by.js';
import type { Anomaly, Checker, CheckResult } from '../../../src/plugin/checker.js';
import { hide } from '../../../src/secrets/hide.js';
import { logMessage } from '../../shared/log-text.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { nameOf } from '../../shared/finding-names.js';
import { MAX_SENTENCE } from '../../shared/findings.js';
import { clip, plural, printable } from '../../shared/text.js';
import type { NodeLog } from '../../store/log-growth.js';
import { NodeNames } from '../../store/node-names.js';
import type { Plan, StoredLogPatterns } from '../../store/schema.js';
import type { TargetTraits } from '../target-traits.js';
import { CRASH } from './crashes.js';
import { faultBefore } from './fault-before.js';
import { isKnownIn } from './known.js';
import { EXCUSES } from './log-excuses.js';
import { logSearchOf, sightingsIn, type LogSearch, type Sighting } from './log-sightings.js';

/** The kind of every finding. A plug-in's checker may have the name `logs` too. */
const LOGGED = 'logged-failure';
const MAX_QUOTE = 300;
/** The search of a log ends after this many lines that count and are not known. */
const MAX_MATCHES = 100;
const MAX_FINDINGS = 20;
const FULL_STOP = /(?<=\w)\.$/;
/** A wrong answer says more than a crash, so it gets the headline. */
const RANK = 1000;

/** What the search needs besides the plan and the history. */
export interface LogFacts {
  /** Returns the whole logs of the nodes. Absent if the run keeps none. */
  readonly nodeLogs?: (() => readonly NodeLog[]) | undefined;
  readonly zeroWallMs?: number | undefined;
}

/** The matching lines of all logs. */
interface Matches {
  /** The lines without an excuse, the earliest first. Examples of the known ones follow all others. */
  readonly counted: readonly Sighting[];
  /** The first line of each node with each excuse. */
  readonly excusedExamples: readonly Sighting[];
  readonly excusedCount: number;
}

/** Whether a finding is about what a node said of itself, and not about an answer to a client. */
export function isFromLogs({ kind }: Pick<Anomaly, 'kind'>): boolean {
  return kind === LOGGED || kind === CRASH;
}

export const LOGS = {
  name: 'logs',
  description: "No line in the nodes' logs shows a crash or matches the system's logPatterns.",
  judges: 'safety',
} as const;

/** Returns the checker for the patterns of a plan, if it has any. Unlike other checkers, it reads files. */
export function logCheckers(plan: Plan, traits: TargetTraits, facts: LogFacts): readonly Checker[] {
  const { logPatterns } = plan;
  if (logPatterns === undefined) return [];
  const check: Checker['check'] = (history) =>
    checkLogs(plan, traits, logPatterns, new AnalyzedHistory(history, plan.nemesisTraits), facts);
  return [{ ...LOGS, check }];
}

async function checkLogs(
  plan: Plan,
  traits: TargetTraits,
  patterns: StoredLogPatterns,
  history: AnalyzedHistory,
  { nodeLogs, zeroWallMs }: LogFacts,
): Promise<CheckResult> {
  const logs = (nodeLogs?.() ?? []).toSorted((a, b) => a.path.localeCompare(b.path));
  if (logs.length === 0) return { valid: true, summary: 'nothing was searched: the run has no logs', anomalies: [] };
  const search = logSearchOf(plan, traits, patterns, history, zeroWallMs);
  const { counted, excusedExamples, excusedCount } = await searchLogs(logs, search, plan);
  const aside = excusedCount === 0 ? '' : `; ${plural(excusedCount, 'matching line')} set aside`;
  const sought = patterns.found.length === 0 ? 'crashes' : plural(patterns.found.length, 'pattern');
  const searched = `${plural(logs.length, 'log')} searched for ${sought}${aside}`;
  const [first] = counted;
  if (first === undefined) return { valid: true, summary: searched, anomalies: excusedExamples.map(remarkOf) };
  const shown = withoutRepeats(counted, plan).slice(0, MAX_FINDINGS);
  const affected = new Set(counted.map(({ node }) => node)).size;
  return {
    valid: false,
    summary: `${plural(affected, 'node')} logged a failure (${searched})`,
    anomalies: shown.map((sighting) => findingOf(sighting, faultBefore(sighting, plan, history))),
    extent: { unit: 'node', total: plan.nodes, affected, state: 'logged a failure' },
    details: { cause: faultBefore(first, plan, history), node: first.node, time: first.time },
  };
}

async function searchLogs(logs: readonly NodeLog[], search: LogSearch, plan: Plan): Promise<Matches> {
  const counted: Sighting[] = [];
  const known = new Map<string, Sighting>();
  const examples = new Map<string, Sighting>();
  let excusedCount = 0;
  for (const log of logs) {
    const limit = counted.length + MAX_MATCHES;
    for await (const sighting of sightingsIn(log, search)) {
      if (sighting.excuse === undefined && isKnownIn(plan, quoted(sighting))) {
        const signature = signatureOf(sighting, plan);
        if (!known.has(signature) && known.size < MAX_MATCHES) known.set(signature, sighting);
      } else if (sighting.excuse === undefined) {
        counted.push(sighting);
        if (counted.length === limit) break;
      } else {
        excusedCount++;
        const group = `${sighting.node} ${sighting.excuse}`;
        if (!examples.has(group)) examples.set(group, sighting);
      }
    }
  }
  // The difference is NaN if neither line has a time.
  counted.sort((a, b) => (a.time ?? Infinity) - (b.time ?? Infinity) || 0);
  return { counted: [...counted, ...known.values()], excusedExamples: [...examples.values()], excusedCount };
}

function quoted(sighting: Sighting): Pick<Anomaly, 'kind' | 'quote'> {
  return { kind: LOGGED, quote: quoteOf(sighting, MAX_QUOTE) };
}

/** Lines of a node that have the same name are the same finding. */
function signatureOf(sighting: Sighting, plan: Plan): string {
  return `${sighting.node} ${nameOf(quoted(sighting), NodeNames.ofPlan(plan).all)}`;
}

function withoutRepeats(sightings: readonly Sighting[], plan: Plan): readonly Sighting[] {
  const groups = groupBy(sightings, (sighting) => signatureOf(sighting, plan));
  return [...groups.values()].map(([first]) => first);
}

function findingOf(sighting: Sighting, cause: string): Anomaly {
  const { node, path, line } = sighting;
  return {
    ...quoted(sighting),
    brief: `${node} logged "${quoteOf(sighting, MAX_SENTENCE - `${node} logged "".`.length)}".`,
    message: `${node} logged "${quoteOf(sighting, MAX_QUOTE)}" at ${path}:${line}. ${cause}`,
    advice: `Read ${path}:${line} in the run's folder. If the line is deliberate, add it to ignoredLogPatterns.`,
    ops: [],
    rank: RANK,
  };
}

/** Only a line that may well show a bug gets a brief, which makes it a warning. */
function remarkOf(sighting: Sighting): Anomaly {
  const { node, path, line, excuse = 'late' } = sighting;
  const why = `The line does not count, because it was written ${EXCUSES[excuse]}.`;
  const isDoubtful = excuse === 'tainted' || excuse === 'unplaced';
  const message = `${node} logged "${quoteOf(sighting, MAX_QUOTE)}" at ${path}:${line}. ${why}`;
  const what = sighting.isDeath ? 'shows a crash' : 'matches logPatterns';
  const remark = { kind: 'excused-line', message, ops: [] };
  if (excuse === 'survived') return { ...remark, brief: `${path}:${line} shows a failure that ${node} has survived.` };
  const brief = `${path}:${line} ${what}, but a fault of that node's disk may explain it.`;
  return isDoubtful ? { ...remark, brief } : remark;
}

/** Returns the line without its timestamp and passwords. A long one is cut so that the match stays. */
function quoteOf({ text, pattern }: Sighting, width: number): string {
  const hidden = hide(text).trim();
  const short = logMessage(hidden);
  // The match may have been in the part that holds the timestamp.
  const showsMatch = pattern.test(short) || hidden.startsWith('{');
  const line = (showsMatch ? short : hidden).replace(FULL_STOP, '');
  const at = line.search(pattern);
  const wouldLoseMatch = line.length > width && at > width / 2;
  return clip(printable(wouldLoseMatch ? `…${line.slice(at - width / 4)}` : line), width);
}
