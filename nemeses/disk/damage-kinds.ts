import type { Node, Random, Run } from '../../src/internal.js';
import { loseWrite, misdirect } from './chunks.js';
import { flipBit, loseDirectory, tearTail, truncate, type Damage, type Luck } from './damage.js';
import type { Sample } from './sample.js';

interface DamageKind {
  /** Whether it destroys durable data. */
  readonly destroys: boolean;
  /** Whether it keeps checksums valid. Such damage is chosen by comparing the files with `earlier` samples. */
  readonly isSubtle?: true;
  /** Plans the damage. Returns undefined if there is no suitable file. */
  readonly plan: (node: Node, run: Run, luck: Luck, earlier: readonly Sample[]) => Promise<Damage | undefined>;
}

const KINDS = {
  'bit-flip': { destroys: true, plan: ({ disk }, _run, luck) => flipBit(disk, luck) },
  truncate: { destroys: true, plan: ({ disk }, _run, luck) => truncate(disk, luck) },
  'lost-directory': { destroys: true, plan: ({ disk }) => loseDirectory(disk) },
  'torn-tail': { destroys: false, plan: ({ disk }, run, luck) => tearTail(disk, run.system, luck) },
  'misdirected-write': { destroys: true, isSubtle: true, plan: ({ disk }, _run, ...rest) => misdirect(disk, ...rest) },
  'lost-write': { destroys: true, isSubtle: true, plan: ({ disk }, _run, ...rest) => loseWrite(disk, ...rest) },
} satisfies Record<string, DamageKind>;

export const DAMAGES: Readonly<Record<keyof typeof KINDS, DamageKind>> = KINDS;

export function isDamage(kind: string): kind is keyof typeof DAMAGES {
  return Object.hasOwn(DAMAGES, kind);
}

/** The maximum length of a torn write. */
const MAX_TORN_BYTES = 48;
/**
 * The maximum number of bytes copied from the start of a log. It must be less than a whole record. The shortest record
 * of the bundled systems, an empty list, has 18 bytes.
 */
const MAX_REPEATED_BYTES = 17;

/** A chunk keeps its checksums only if it holds whole pages, which have 4 to 32 KiB in most programs. */
const CHUNKS = [4096, 16_384, 65_536] as const;

export function drawLuck(kind: keyof typeof DAMAGES, random: Random): Partial<Luck> {
  const part = (): number => Number(random.float().toFixed(6));
  if (kind === 'lost-directory') return { file: 0 };
  if (kind === 'torn-tail')
    return {
      file: part(),
      tail:
        random.float() < 0.5
          ? 1 + random.int(MAX_REPEATED_BYTES)
          : Buffer.from(Array.from({ length: 1 + random.int(MAX_TORN_BYTES) }, () => random.int(256))).toString('hex'),
    };
  if (kind === 'lost-write') return { file: part(), place: part(), chunk: random.pick(CHUNKS) };
  if (kind === 'misdirected-write')
    return { file: part(), place: part(), chunk: random.pick(CHUNKS), source: part(), recent: random.float() < 0.5 };
  return { file: part(), place: part(), ...(kind === 'bit-flip' ? { bit: random.int(8) } : {}) };
}
