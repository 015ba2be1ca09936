// The background work of a shard's leader. It follows from the replicated state, so a new leader resumes it.
const INTERVAL_MS = 100;
/** How long a prepared transaction may hold its locks before the shard stops waiting for its coordinator. */
const LOCK_TIMEOUT_MS = 1000;
/** Only with the bug lock-expires: how long a shard waits for the decision of the home shard. */
const LOCK_LIFE_MS = 4000;
const CLEANUP_INTERVAL_MS = 500;
/** How long a shard keeps an overwritten version, and how long at least the outcome of a transaction. */
const VERSION_LIFE_MS = 2000;
const OUTCOME_LIFE_MS = 15_000;

/** Starts the chores, which end with the leader's term. */
export function startChores(leader) {
  const firstSeen = new WeakMap();
  void repeat(leader, () => resolveAbandoned(leader, firstSeen));
  void repeat(leader, () => advanceMove(leader));
  void cleanUp(leader, VERSION_LIFE_MS, (before) => leader.propose({ type: 'collectGarbage', before }));
  void cleanUp(leader, OUTCOME_LIFE_MS, (before) => forgetOutcomes(leader, before));
}

async function repeat(leader, chore, intervalMs = INTERVAL_MS) {
  while (!leader.isDeposed) {
    await chore();
    await leader.router.sleep(intervalMs);
  }
}

/** Regularly calls `clean` with a timestamp that was issued at least `lifeMs` ago. */
function cleanUp(leader, lifeMs, clean) {
  const marks = [];
  const chore = async () => {
    const timestamp = await leader.router.timestamp();
    const now = leader.machine.monotonicMs();
    if (timestamp !== undefined) marks.push({ timestamp, dueMs: now + lifeMs });
    const due = marks.splice(0, marks.filter(({ dueMs }) => dueMs <= now).length);
    if (due.length > 0) await clean(due.at(-1).timestamp);
  };
  return repeat(leader, chore, CLEANUP_INTERVAL_MS);
}

/** Forgets old outcomes, once every shard has said that it no longer needs them. */
async function forgetOutcomes(leader, before) {
  const { router, state, bugs } = leader;
  const shards = bugs.has('decision-expires') ? [state.shard] : state.layout.shards;
  const answers = await Promise.all(shards.map((shard) => router.call(shard, { type: 'expire', before })));
  if (answers.includes(undefined)) return;
  await leader.propose({ type: 'forget', before: Math.min(...answers.map(({ needed }) => needed)) });
}

/** Asks the home shards how old transactions have ended. */
async function resolveAbandoned(leader, firstSeen) {
  const now = leader.machine.monotonicMs();
  const prepared = [...leader.state.prepared.values()];
  for (const transaction of prepared) if (!firstSeen.has(transaction)) firstSeen.set(transaction, now);
  const abandoned = prepared.filter((transaction) => now - firstSeen.get(transaction) >= LOCK_TIMEOUT_MS);
  await Promise.all(abandoned.map((transaction) => resolve(leader, transaction, firstSeen.get(transaction))));
}

async function resolve(leader, { id, home }, sinceMs) {
  const decision = await leader.router.call(home, { type: 'abort', id });
  const hasExpired = leader.bugs.has('lock-expires') && leader.machine.monotonicMs() - sinceMs >= LOCK_LIFE_MS;
  if (decision !== undefined || hasExpired)
    await leader.propose({ type: 'finish', id, timestamp: decision?.timestamp });
}

/** Releases a frozen range once its transactions have ended, or sends a released range to its new owner. */
async function advanceMove(leader) {
  const { state, bugs } = leader;
  if (state.move === undefined) return;
  if (state.move.data !== undefined) return handOver(leader, state.move);
  const { range, epoch } = state.move;
  const isLocked = [...state.locks.keys()].some((key) => state.isMoving(key));
  if (!isLocked || bugs.has('move-ignores-locks')) await leader.propose({ type: 'release', range, epoch });
}

async function handOver(leader, { range, epoch, to, data }) {
  const timestamp = await leader.router.timestamp();
  if (timestamp === undefined) return;
  const adopted = await leader.router.call(to, { type: 'adopt', range, epoch, data, timestamp });
  if (adopted !== undefined) await leader.propose({ type: 'endMove', range, epoch });
}
