import { hasDisposableData, labelOf, NS_PER_MS, type Node, type Owned, type Run } from '../../../src/internal.js';
import { refusal } from '../../deployed.js';
import type { Quota } from '../../shared/quota.js';
import { infoOf, type Fields } from './servers.js';

const MIB = 2 ** 20;
/** The share and amount of memory that a server with other data must have free. A run uses a few megabytes. */
export const ROOM = { start: { share: 0.5, bytes: 64 * MIB }, later: { share: 0.25, bytes: 32 * MIB } };
/** A copy with less free memory could fill up between two looks, so it is asked after every operation. */
const NEARLY_FULL = 8 * MIB;
const LOOK_MS = 250;
const ANSWER_MS = 1000;

/** Which keys a full server removes, if any. */
export function evictedBy(info: Fields): 'allkeys' | 'volatile' | undefined {
  if (!(Number(info.get('maxmemory')) > 0)) return undefined;
  return (['allkeys', 'volatile'] as const).find((kind) => info.get('maxmemory_policy')?.startsWith(kind));
}

/** A full server with nothing to evict rejects writes. */
export const MEMORY_QUOTA: Quota = {
  setting: 'maxmemory',
  async usageAt(node, signal) {
    const info = await infoOf(node, signal);
    if (evictedBy(info) === 'allkeys') return undefined;
    return { used: Number(info.get('used_memory')), limit: Number(info.get('maxmemory')) };
  },
};

const freeIn = (info: Fields): number => Number(info.get('maxmemory')) - Number(info.get('used_memory'));
const megabytes = (bytes: number): string => `${Number((bytes / MIB).toFixed(1))} MB`;
const limitIn = (info: Fields): string =>
  `maxmemory ${megabytes(Number(info.get('maxmemory')))} with ${info.get('maxmemory_policy')}`;

/** Throws a usage error if writing to a server that is in use could make it evict the keys of others. */
export function requireRoom(node: Node, info: Fields, when: keyof typeof ROOM = 'start'): void {
  const kind = evictedBy(info);
  const hasExpiring = [...info].some(([name, counts]) => /^db\d+$/.test(name) && /\bexpires=[1-9]/.test(counts));
  if (kind === undefined || (kind === 'volatile' && !hasExpiring)) return;
  const isEmpty = ![...info.keys()].some((name) => /^db\d+$/.test(name));
  const { bytes, share } = ROOM[isEmpty ? 'later' : when];
  const needed = Math.max(bytes, share * Number(info.get('maxmemory')));
  if (freeIn(info) >= needed) return;
  const room = `${megabytes(Math.max(0, freeIn(info)))} free of ${limitIn(info)}, and a run needs ${megabytes(needed)}`;
  throw refusal(
    when === 'start'
      ? `a run could make ${labelOf(node)} evict ${isEmpty ? 'keys' : 'your keys'}: it has ${room}. Nothing was written`
      : `the run was stopped before it could make ${labelOf(node)} evict your keys: it now has ${room}`,
    'Test a private copy with --compose, or a server with more free memory or with maxmemory-policy noeviction.',
  );
}

/** The keys of a run never expire, so only an allkeys policy removes them. */
function requireOwnKeys(node: Node, info: Fields): void {
  if (evictedBy(info) === 'allkeys' && Number(info.get('evicted_keys')) > 0)
    throw refusal(
      `${labelOf(node)} is full and evicts keys, as ${limitIn(info)} allows, so a missing write would prove nothing`,
      'Raise maxmemory, set maxmemory-policy noeviction, or lower --rate or --time.',
    );
}

/** Ends a run before it evicts the user's keys, and one in a copy before its own evicted keys count as lost. */
export class EvictionWatch {
  readonly #run: Pick<Run, 'clock'>;
  readonly #isCopy: boolean;
  readonly #look: typeof infoOf;
  readonly #dueNs = new Map<string, number>();
  #evicts = false;

  constructor(run: Pick<Run, 'clock'> & { cluster: Owned }, look = infoOf) {
    this.#run = run;
    this.#isCopy = hasDisposableData(run.cluster);
    this.#look = look;
  }

  async start(servers: readonly Node[], signal: AbortSignal): Promise<void> {
    for (const node of servers) {
      const info = await this.#look(node, signal);
      (this.#isCopy ? requireOwnKeys : requireRoom)(node, info);
      this.#evicts ||= this.#isCopy ? evictedBy(info) === 'allkeys' : evictedBy(info) !== undefined;
    }
  }

  /** Call it with the server that has just answered, before the answer is recorded. */
  async check(node: Node, signal: AbortSignal): Promise<void> {
    const { clock } = this.#run;
    if (!this.#evicts || clock.now() < (this.#dueNs.get(node.name) ?? 0)) return;
    const postpone = (): void => void this.#dueNs.set(node.name, clock.now() + LOOK_MS * NS_PER_MS);
    if (!this.#isCopy) postpone();
    const info = await this.#look(node, clock.within(ANSWER_MS, signal)).catch(() => undefined);
    if (info === undefined) return;
    if (!this.#isCopy) return requireRoom(node, info, 'later');
    requireOwnKeys(node, info);
    if (freeIn(info) >= NEARLY_FULL) postpone();
  }
}
