/**
 * Merges sessions as if all had run for the same time. Items that would be simultaneous are in the order of their
 * sessions. No verdict depends on this order, but the checker's guesses about the order of writes start from it.
 */
export function interleaved(sessions: readonly (readonly number[])[]): Int32Array {
  const turns = turnsOf(sessions).sort();
  const taken = new Int32Array(sessions.length);
  const items = new Int32Array(turns.length);
  for (let at = 0; at < turns.length; at++) {
    const turn = turns[at] as number;
    const session = turn - Math.floor(turn / sessions.length) * sessions.length;
    items[at] = sessions[session]?.[(taken[session] as number)++] as number;
  }
  return items;
}

/** For each item, its moment and its session in one number. Those are sorted without a function that compares them. */
function turnsOf(sessions: readonly (readonly number[])[]): Float64Array {
  const longest = sessions.reduce((most, { length }) => Math.max(most, length), 0);
  // Two fractions differ by at least one over the product of their denominators.
  const moments = Math.min(2 * longest ** 2, Math.floor(2 ** 52 / sessions.length));
  const turns = new Float64Array(sessions.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const [session, { length }] of sessions.entries())
    for (let i = 0; i < length; i++) turns[at++] = Math.floor((i / length) * moments) * sessions.length + session;
  return turns;
}
