/** Waits for the election after a fault, and notes how long it took. */
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { MOST } from '../../../steps/stage.js';
import type { StepContext } from './round-context.js';
import type { Hit } from './round-record.js';

/** The wait for an election if no leader is known and clients notice nothing, in elections. An outage doubles it. */
const UNNOTICED = 1.5;
/** A pause in the writes is a reaction to a fault only if they succeeded this shortly before it. */
const SERVED_BEFORE_NS = 1000 * NS_PER_MS;

/** Waits until a node that the fault spared leads. `most` limits the wait, in elections. */
export async function awaitSuccessor(context: StepContext, hit: Hit, most = MOST): Promise<void> {
  const { timer, record, place, probe } = context;
  const limitMs = probe?.mostMs ?? most * timer.unitMs;
  if (!record.expectsSuccessor) return timer.sleep(1);
  if (place.node !== undefined) return timer.sleep(UNNOTICED);
  if (!place.leaders.hasSeen || probe?.nodes !== undefined) return awaitReaction(context, hit, limitMs);
  return awaitElection(context, hit, limitMs);
}

async function awaitElection({ timer, record, place, queues }: StepContext, hit: Hit, limitMs: number): Promise<void> {
  const { leaders } = place;
  const { event, timeNs, targets, leader } = hit;
  let successor: string | undefined;
  let { rivals } = hit;
  const isOver = async (): Promise<boolean> => {
    successor = await leaders.current(timer.signal);
    // A deposed leader that has not noticed it yet is no successor.
    rivals = rivals.filter((rival) => rival === successor || leaders.rivals.includes(rival));
    return successor !== undefined && !targets.includes(successor) && !rivals.includes(successor);
  };
  const isReplaced = await timer.until(isOver, limitMs);
  if (leader === undefined || !targets.includes(leader)) return;
  const ms = timer.msSince(timeNs);
  record.elections.push({ fault: event, from: leader, to: isReplaced ? (successor ?? null) : null, ms });
  const isFaultPending = queues.size > record.hits.size;
  if (isReplaced && !isFaultPending && record.showsUsualElection(hit)) timer.sample(ms, 'leader');
}

/** If the system names no leader, only the clients' writes can show an election. */
async function awaitReaction(context: StepContext, hit: Hit, limitMs: number): Promise<void> {
  const { timer, progress, recording, record, probe, queues } = context;
  const { clock } = recording.run;
  const wasServed = progress.wroteSince(hit.timeNs - SERVED_BEFORE_NS).length > 0;
  using outage = progress.follow(hit);
  const quietMs = probe?.quietMs ?? UNNOTICED * timer.unitMs;
  const isOver = (): boolean =>
    // A probe goes on, because a quick reaction does not rule out a slow one.
    (probe === undefined && wasServed && outage.hasMoved(clock.now())) ||
    (timer.msSince(hit.timeNs) >= quietMs && outage.reaction(clock.now()).writes !== 'stopped');
  await timer.until(isOver, probe === undefined ? Math.min(limitMs, 2 * quietMs) : limitMs);
  if (!wasServed) return;
  const reaction = { fault: hit.event, ...outage.reaction(clock.now()) };
  if (reaction.writes === 'resumed') record.resumptions++;
  // Any other fault in the round could be the reason for a pause in the writes.
  if (queues.size !== 1 || record.hits.size !== 1) return;
  record.reactions.push(reaction);
  if (reaction.writes === 'resumed') timer.sample(reaction.ms, 'outage');
}
