/** Explains the trace of a round that has failed, by the first pattern that fits it. */
import { defined, type Explained, type Trace, type Traced } from '../../runner/index.js';
import { overtakenRead, staleCache } from './patterns/cache.js';
import { deadlock, serializationFailure, uniqueViolation } from './patterns/errors.js';
import { betweenCommits, betweenReads } from './patterns/halves.js';
import { expiredLease, staleRecount, staleSnapshot } from './patterns/locks.js';
import { repeatedWrite, undoneWrite, unsentWrite } from './patterns/lost-reply.js';
import { withRivals } from './patterns/rivals.js';
import { staleRead } from './patterns/stale-read.js';
import { isChange, nameOf, sharedTable, Timeline, type Account, type Pattern } from './patterns/timeline.js';
import { standInAt } from './values.js';

const MOST_STATEMENTS = 10;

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

export function explain(trace: Trace): Explained {
  const timeline = new Timeline(trace);
  const patterns = trace.hold.kind === 'cut' ? PATTERNS_OF_CUTS : PATTERNS_OF_HOLDS;
  const accounts = patterns.flatMap((pattern) => pattern(timeline) ?? []);
  const { core, story, cure } = withRivals(accounts[0] ?? plainAccount(timeline), timeline);
  const kept = new Set(byImportance(timeline, core).slice(0, MOST_STATEMENTS));
  const statements = relettered(trace.statements.filter((one) => kept.has(one)));
  return { ...trace, statements, story, ...defined({ cure }) };
}

/** Without a pattern, it tells where the call was interrupted, and shows what happened to the tables of that place. */
function plainAccount({ trace, marked, changes }: Timeline): Account {
  const place = marked === undefined ? 'one of its statements' : `its ${nameOf(marked)}`;
  const isNear = (one: Traced): boolean => marked?.tables.some((table) => one.tables.includes(table)) === true;
  const near = trace.statements.filter(isNear);
  const core = [...near.filter(isChange), ...trace.statements.filter(({ mark }) => mark), ...changes, ...near];
  if (trace.hold.kind === 'cut') return { story: `A got no reply to ${place}, which the database had executed.`, core };
  return { story: `B ran while A was held ${trace.hold.isBefore ? 'before' : 'after'} ${place}.`, core };
}

function byImportance(timeline: Timeline, core: Account['core']): readonly Traced[] {
  const chief = core.filter((one) => one !== undefined);
  const writes = chief.filter((one) => isChange(one) && one.mark !== 'unsent');
  const all = [
    timeline.marked,
    ...chief,
    ...timeline.sent.filter(({ isError }) => isError),
    ...writes.map((write) => timeline.commitOf(write)),
    timeline.sent.find(({ mark }) => mark === 'waited'),
    ...timeline.changes.filter((change) => writes.some((write) => sharedTable(change, write) !== undefined)),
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
  }));
}
