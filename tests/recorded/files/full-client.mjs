// A client file that also describes its system, and can control it.
export { read, write, cas } from './client.mjs';
export { status, transfer, compact, detectionMs, survivesPower, logPatterns } from './traits.mjs';

export const txn = (_db, steps) => steps;
