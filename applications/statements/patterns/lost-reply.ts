/** What a call did after the reply to one of its statements was lost. */
import type { Traced } from '../../../runner/index.js';
import { fillsCache } from './cache.js';
import { CURES } from './cures.js';
import { cureOfHalves } from './halves.js';
import { isChange, isRedis, isRelative, nameOf, pairsOf, type Account, type Timeline } from './timeline.js';

/** Job queues add a job with one of these, or with a script. */
const ENQUEUES = /^(EVAL|EVALSHA|FCALL|[LR]PUSH|XADD|PUBLISH)\b/;
const ACCUMULATES = /^(H?INCR|DECR|ZINCRBY|APPEND)/;
const MOST_FURTHER_UNSENT = 2;

function committedBeforeCut(timeline: Timeline): readonly Traced[] {
  const isLater = (one: Traced): boolean => timeline.inOrder(timeline.marked, timeline.commitOf(one));
  return timeline.changes.filter((one) => !isLater(one) && !timeline.isOnLock(one));
}

/** Whether a second execution changes more than the first. */
function addsUp(write: Traced): boolean {
  if (isRedis(write)) return ACCUMULATES.test(write.text) || ENQUEUES.test(write.text);
  return write.verb === 'insert' || isRelative(write);
}

export function repeatedWrite(timeline: Timeline): Account | undefined {
  const done = committedBeforeCut(timeline);
  const later = timeline.changes.filter((one) => !done.includes(one));
  const alike = pairsOf(done, later).filter(([one, other]) => addsUp(one) && outlineOf(one) === outlineOf(other));
  const { isRepeated } = timeline.trace;
  // Without a second request, a similar statement may well be the next one of the call.
  const twice = alike.find(([one, other]) => one.text === other.text) ?? (isRepeated ? alike[0] : undefined);
  if (twice === undefined) return undefined;
  const repeater = isRepeated ? 'the client repeated its request' : 'the application sent it again';
  const cure = isRepeated ? CURES.idempotency : CURES.resend;
  return {
    story: `A's ${nameOf(twice[0])} took effect, but a reply was lost and ${repeater}, so it was executed twice.`,
    ...(!(isRepeated && isRedis(twice[0])) && { cure }),
    core: twice,
  };
}

/** The text without the values that may differ in a second attempt. */
function outlineOf({ text }: Traced): string {
  return text.replace(/<[a-z]+>|\d+/g, '?');
}

export function unsentWrite(timeline: Timeline): Account | undefined {
  const done = committedBeforeCut(timeline).at(-1);
  const all = timeline.trace.statements.filter((one) => one.mark === 'unsent' && isChange(one));
  const unsent = all.filter((one) => !timeline.isOnLock(one));
  const lost = unsent.find((one) => one.database === done?.database) ?? unsent.find(isJob) ?? unsent[0];
  if (done === undefined || lost === undefined) return undefined;
  const name = nameOf(lost) === nameOf(done) ? `its next ${nameOf(lost)}` : `its ${nameOf(lost)}`;
  return {
    story: `A's ${nameOf(done)} took effect, but a reply was lost, and A never sent ${name}.`,
    ...cureOfUnsent(done, lost),
    core: [done, lost, ...unsent.filter((one) => nameOf(one) !== nameOf(lost)).slice(0, MOST_FURTHER_UNSENT)],
  };
}

/** A lost reply also ends the transaction of its statement. */
export function undoneWrite(timeline: Timeline): Account | undefined {
  const done = committedBeforeCut(timeline).at(-1);
  const { marked, changes } = timeline;
  if (done === undefined || marked === undefined || !isChange(marked) || !marked.inTransaction) return undefined;
  if (changes.some((one) => timeline.inOrder(marked, one))) return undefined;
  const name = nameOf(marked) === nameOf(done) ? `next ${nameOf(marked)}` : nameOf(marked);
  return {
    story: `A had committed its ${nameOf(done)}, but its ${name} was in another transaction, which never committed.`,
    ...cureOfHalves(done, marked),
    core: [done, marked],
  };
}

function isJob(statement: Traced): boolean {
  return isRedis(statement) && ENQUEUES.test(statement.text);
}

function cureOfUnsent(done: Traced, lost: Traced): Pick<Account, 'cure'> {
  if (isRedis(done) || !isRedis(lost)) return cureOfHalves(done, lost);
  if (isJob(lost)) return { cure: CURES.outbox };
  return lost.verb === 'delete' || fillsCache(lost) ? { cure: CURES.versionedKey } : {};
}
