import type { Sql } from './session.js';

/** A transaction that pauses sends a statement this often, because a server or proxy may end an idle one. */
const KEEP_ALIVE_MS = 500;

/** Runs statements like `sql`, but waits for `pauseMs` after the first. */
export function pausingOnce(sql: Sql, pauseMs: number, sleep: (ms: number) => Promise<void>): Sql {
  let leftMs = pauseMs;
  return async (...statement) => {
    const result = await sql(...statement);
    for (; leftMs > 0; leftMs -= KEEP_ALIVE_MS) {
      await sleep(Math.min(leftMs, KEEP_ALIVE_MS));
      await sql('SELECT 1');
    }
    return result;
  };
}
