import { hashString, mix32 } from './random.js';

/**
 * Returns the k-th random number for a path, as a pure function of both, so that no part of a program can affect
 * another part's numbers (counter-based generators: Salmon et al., "Parallel random numbers: as easy as 1, 2, 3", SC
 * 2011). A path has 32 bits, and the sequence repeats after 2^32 draws.
 */
export function drawAt(path: number, k: number): number {
  const high = mix32(path ^ mix32(k + 0x9e3779b9));
  const low = mix32(high + Math.imul(path, 0x85ebca6b) + 0x6a09e667);
  return (high * 0x200000 + (low >>> 11)) / 2 ** 53;
}

/** Returns the root path for a run's seed. */
export function rootPath(seed: number | string): number {
  return hashString(String(seed));
}

/** Returns the path of child `i`. */
export function childPath(path: number, i: number): number {
  return mix32(mix32(path + 0x3c6ef372) ^ Math.imul(i + 0x517cc1b7, 0x9e3779b1));
}
