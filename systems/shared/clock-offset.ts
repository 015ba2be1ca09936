import { readFileSync } from 'node:fs';

/**
 * Returns a function that says by how many whole milliseconds a fault has shifted this node's wall clock. It reads the
 * file on every call, so a jump takes effect at once. See `System.readsClockFile`.
 */
export function clockOffset(file: string | undefined): () => number {
  if (file === undefined) return () => 0;
  let offsetMs = 0;
  return () => {
    const seconds = secondsIn(file);
    if (Number.isFinite(seconds)) offsetMs = Math.round(seconds * 1000);
    return offsetMs;
  };
}

/** An unreadable file must not crash the node, because the crash would count against the service. */
function secondsIn(file: string): number {
  try {
    return Number.parseFloat(readFileSync(file, 'utf8'));
  } catch {
    return NaN;
  }
}
