// The background work of a shard's leader. It follows from the replicated state, so a new leader resumes it.
const INTERVAL_MS = 100;
/** How long a prepared transaction may hold its locks before the shard stops waiting for its coordinator. */
const LOCK_TIMEOUT_MS = 1000;

/** Starts the chores, which end with the leader's term. */
export function startChores(leader) {
  const firstSeen = new WeakMap();
  void repeat(leader, () => resolveAbandoned(leader, firstSeen));
  void repeat(leader, () => advanceMove(leader));
}

async function repeat(leader, chore) {
  while (!leader.isDeposed) {
    await chore();
    await leader.router.sleep(INTERVAL_MS);
  }
}

/** Asks the home shards how old transactions have ended. */
async function resolveAbandoned(leader, firstSeen) {
  const now = leader.machine.monotonicMs();
  const prepared = [...leader.state.prepared.values()];
  for (const transaction of prepared) if (!firstSeen.has(transaction)) firstSeen.set(transaction, now);
  const abandoned = prepared.filter((transaction) => now - firstSeen.get(transaction) >= LOCK_TIMEOUT_MS);
  await Promise.all(abandoned.map((transaction) => resolve(leader, transaction)));
}

async function resolve(leader, { id, home }) {
  const decision = await leader.router.call(home, { type: 'abort', id });
  if (decision !== undefined) await leader.propose({ type: 'finish', id, timestamp: decision.timestamp });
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
