/**
 * A failed round shows that its interleaving did harm, but not on which table. A race is known to be the cause only if
 * the overtaken call was ahead of the other on no further table, and has thus otherwise acted as if it came second.
 */
import { andList, type Traced } from '../../../runner/index.js';
import { areApart, mayMeet } from './rows.js';
import { changesOfData, hasMissed, isRead } from './stale-read.js';
import { pairsOf, tableOf, type Account, type Timeline } from './timeline.js';

const MOST_NAMED = 3;

/** Two statements of different calls whose order matters. */
interface Conflict {
  readonly write: Traced;
  readonly other: Traced;
}

/** Calls a race a candidate if one on other tables may have done the harm. It then has no cure, but shows both. */
export function withRivals(account: Account, timeline: Timeline): Account {
  const { overtaken, story, core } = account;
  if (overtaken === undefined) return account;
  const told = core.flatMap((one) => one?.writes ?? []);
  const untold = leadsOf(overtaken, timeline).filter(({ write }) => !told.includes(tableOf(write)));
  const rivals = untold.toSorted((a, b) => Number(namesTestData(b)) - Number(namesTestData(a)));
  const [rival] = rivals;
  if (rival === undefined) return account;
  const tables = andList([...new Set(rivals.map(({ write }) => tableOf(write)))], MOST_NAMED);
  return {
    story: `${story} This is only a candidate for the cause, because the calls also raced on ${tables}.`,
    core: [...core, rival.write, rival.other],
  };
}

/** A trace quotes only texts that the test has sent or read. */
function namesTestData({ other }: Conflict): boolean {
  return /= ?'[^']/.test(other.text);
}

/** The conflicts in which this call came first. */
function leadsOf(call: Traced['by'], timeline: Timeline): readonly Conflict[] {
  const isMissed = ({ write, other }: Conflict): boolean =>
    other.by === call && isRead(other) && hasMissed(timeline, other, write);
  const isEarly = ({ write, other }: Conflict): boolean =>
    write.by === call &&
    other.by !== call &&
    mayAffect(write, other) &&
    timeline.inOrder(timeline.commitOf(write), other);
  const pairs = pairsOf(timeline.sent, changesOfData(timeline)).map(([other, write]) => ({ write, other }));
  return pairs.filter((pair) => isMissed(pair) || isEarly(pair));
}

function mayAffect(write: Traced, other: Traced): boolean {
  if (other.verb === 'commit' || (other.verb === 'insert' && write.verb === 'insert')) return false;
  return mayMeet(write, other) && !areApart(write, other);
}
