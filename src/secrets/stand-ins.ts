/**
 * In data that is judged, each secret gets its own stand-in, so that a reader sees which values were equal. A stand-in
 * is random, and only the process that made it knows what it stands for.
 */
import { HIDDEN } from './passwords.js';

const LENGTH = 8;
const STAND_INS = /\*\*\*_[a-z\d]{8}/g;

type Original = string | number;

const standIns = new Map<Original, string>();
const originals = new Map<string, Original>();

export function standInFor(secret: Original): string {
  const standIn = standIns.get(secret) ?? unusedStandIn();
  standIns.set(secret, standIn);
  originals.set(standIn, secret);
  return standIn;
}

function unusedStandIn(): string {
  const digits = [...crypto.getRandomValues(new Uint8Array(LENGTH))].map((byte) => (byte % 36).toString(36));
  const standIn = `${HIDDEN}_${digits.join('')}`;
  return originals.has(standIn) ? unusedStandIn() : standIn;
}

/** The value as it was before its secrets were hidden. Undefined if another process has hidden them. */
export function originalOf(text: string): Original | undefined {
  const found = text.match(STAND_INS) ?? [];
  if (found.some((standIn) => !originals.has(standIn))) return undefined;
  return originals.get(text) ?? text.replace(STAND_INS, (standIn) => String(originals.get(standIn)));
}

/** Makes all stand-ins the same, so that the texts of two processes can be compared. */
export function withEqualStandIns(text: string): string {
  return text.replace(STAND_INS, HIDDEN);
}

/** The secrets that this process has replaced by the stand-ins in a text. */
export function originalsIn(text: string): readonly Original[] {
  return [...new Set(text.match(STAND_INS))].flatMap((standIn) => originals.get(standIn) ?? []);
}
