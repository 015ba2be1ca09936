/** Explains the trace of a round that has failed, by how it differs from the serial order of its calls. */
import { defined, type Explained, type Trace, type Traced } from '../../runner/index.js';
import type { Operation } from '../../src/history/op.js';
import { isServerError, requestsOf } from '../round.js';
import { covers, deviationsIn, halfDone, otherResult } from './differing.js';
import { overtakenRead, staleCache } from './patterns/cache.js';
import { deadlock, serializationFailure, uniqueViolation } from './patterns/errors.js';
import { betweenCommits, betweenReads } from './patterns/halves.js';
import { expiredLease, staleRecount, staleSnapshot } from './patterns/locks.js';
import { repeatedWrite, undoneWrite, unsentWrite } from './patterns/lost-reply.js';
import { withRivals } from './patterns/rivals.js';
import { areApart, mayMeet } from './patterns/rows.js';
import { staleRead } from './patterns/stale-read.js';
import {
  callOf,
  isBesideJobs,
  isChange,
  nameOf,
  sharedTable,
  Timeline,
  type Account,
  type Pattern,
} from './patterns/timeline.js';
import { standInAt } from './values.js';

const MOST_STATEMENTS = 12;
const MIXED = "A sent further statements meanwhile, which look like B's and stand in its column, so the cause is open.";

/** The more a pattern demands of a trace, the earlier it comes. */
const PATTERNS_OF_HOLDS: readonly Pattern[] = [
  deadlock,
  uniqueViolation,
  serializationFailure,
  expiredLease,
  staleCache,
  staleRecount,
  staleSnapshot,
  staleRead,
  betweenCommits,
  betweenReads,
  overtakenRead,
];
const PATTERNS_OF_CUTS: readonly Pattern[] = [repeatedWrite, unsentWrite, undoneWrite];

/** `calls` are those of the round. */
export function explain(trace: Trace, calls: readonly Operation[]): Explained {
  const timeline = new Timeline(trace, calls.some(hasErred));
  const account = withRivals(accountOf(timeline), timeline);
  const doubted = account.core.find((one) => one?.mayBeOfJob === true);
  const { core, story, cure } = doubted === undefined ? account : plainAccount(timeline);
  const kept = new Set(byImportance(timeline, core).slice(0, MOST_STATEMENTS));
  const statements = relettered(trace.statements.filter((one) => kept.has(one)));
  return { ...trace, statements, story: story + caveatAboutJobs(doubted, statements), ...defined({ cure }) };
}

/** `doubted` is a statement on which the cause would have rested, and which a job may have sent. */
function caveatAboutJobs(doubted: Traced | undefined, shown: readonly Traced[]): string {
  const doubtAbout = (one: Traced): string => `${callOf(one)}'s ${nameOf(one)} may be that of a background job`;
  if (doubted !== undefined) return ` ${doubtAbout(doubted)}, so the cause is open.`;
  const other = shown.find(({ mayBeOfJob }) => mayBeOfJob === true);
  return other === undefined ? '' : ` ${doubtAbout(other)}.`;
}

function hasErred(call: Operation): boolean {
  return call.completion?.type === 'info' || requestsOf(call).some(isServerError);
}

/** A pattern gives its cure only if it accounts for all that differs from the serial order. */
function accountOf(timeline: Timeline): Account {
  if (timeline.trace.isMixed === true) {
    const { story, core } = plainAccount(timeline);
    return { story: `${story} ${MIXED}`, core };
  }
  const accounts = patternsFor(timeline.trace).flatMap((pattern) => pattern(timeline) ?? []);
  const whole = accounts.find((account) => covers(account, timeline));
  if (whole !== undefined) return whole;
  const [partial] = accounts.map(({ cure: _cure, ...account }) => account);
  return halfDone(timeline) ?? partial ?? otherResult(timeline) ?? plainAccount(timeline);
}

function patternsFor(trace: Trace): readonly Pattern[] {
  if (trace.hold.kind === 'cut') return PATTERNS_OF_CUTS;
  return isBesideJobs(trace) ? [staleRead] : PATTERNS_OF_HOLDS;
}

/** Tells where the call was interrupted, and shows what happened to the tables of that place. */
function plainAccount({ trace, marked, changes, sent }: Timeline): Account {
  const place = marked === undefined ? 'one of its statements' : `its ${nameOf(marked)}`;
  const isNear = (one: Traced): boolean => marked?.tables.some((table) => one.tables.includes(table)) === true;
  const near = [...sent, ...trace.statements.filter(({ mark }) => mark === 'unsent')].filter(isNear);
  const core = [...near.filter(isChange), ...trace.statements.filter(({ mark }) => mark), ...changes, ...near];
  if (trace.hold.kind === 'cut') return { story: `A got no reply to ${place}, which the database had executed.`, core };
  const hold = `A was held ${trace.hold.isBefore ? 'before' : 'after'} ${place}`;
  return { story: isBesideJobs(trace) ? `${hold}, and no other call ran.` : `B ran while ${hold}.`, core };
}

function byImportance(timeline: Timeline, core: Account['core']): readonly Traced[] {
  const { sent, changes, trace } = timeline;
  const chief = core.filter((one) => one !== undefined);
  const writes = chief.filter((one) => isChange(one) && one.mark !== 'unsent');
  const isOnSameRows = (job: Traced): boolean => chief.some((one) => mayMeet(job, one) && !areApart(job, one));
  const nearby = changes.filter((change) => writes.some((write) => sharedTable(change, write) !== undefined));
  const all = [
    timeline.marked,
    ...chief,
    ...sent.filter(({ isError }) => isError),
    ...deviationsIn(timeline),
    ...writes.map((write) => timeline.commitOf(write)),
    sent.find(({ mark }) => mark === 'waited'),
    ...nearby,
    ...nearby.map((write) => timeline.commitOf(write)),
    ...trace.statements.filter((one) => one.by === 'background' && isOnSameRows(one)),
    ...writes.map((write) => timeline.earlierInTransaction(write).find(({ verb }) => verb === 'begin')),
    ...sent.filter((one) => isChange(one) && one.by !== 'background'),
  ];
  return [...new Set(all.filter((one) => one !== undefined))];
}

/** Renames the remaining stand-ins, so that they begin with `<a>`. Text in quotes is the user's. */
function relettered(statements: readonly Traced[]): readonly Traced[] {
  const names = new Map<string, string>();
  const renamed = (text: string): string =>
    text.replace(/'[^']*'|<[a-z]+>/g, (found) => {
      if (found.startsWith("'")) return found;
      const name = names.get(found) ?? standInAt(names.size);
      names.set(found, name);
      return name;
    });
  return statements.map((one) => ({
    ...one,
    text: renamed(one.text),
    ...(one.result !== undefined && { result: renamed(one.result) }),
    ...(one.serial !== undefined && { serial: renamed(one.serial) }),
  }));
}
