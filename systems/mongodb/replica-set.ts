/** Reads the settings of a replica set. */
import { z } from 'zod';
import { messageOf, plural } from '../../src/internal.js';
import type { Hello, Send } from './connections.js';
import { isDenied } from './errors.js';
import { writeConcernSchema, type Settings } from './settings.js';

const configSchema = z.object({
  config: z.object({
    members: z.array(z.object({ votes: z.number(), arbiterOnly: z.boolean() })),
    writeConcernMajorityJournalDefault: z.boolean(),
    settings: z.object({ electionTimeoutMillis: z.number() }),
  }),
});
const defaultsSchema = z.object({ defaultWriteConcern: z.object({ w: writeConcernSchema }) });

export interface ReplicaSet {
  /** The number of members that hold data. */
  readonly copies: number;
  readonly arbiters: number;
  readonly voters: number;
  readonly failover: boolean;
  /** Absent if the account may not read it. */
  readonly config?: { readonly electionTimeoutMillis: number; readonly writeConcernMajorityJournalDefault: boolean };
}

/** `send` goes to the member that has said `hello`. */
export async function readSet({ hosts, passives, arbiters }: Hello, send: Send): Promise<ReplicaSet> {
  const config = configSchema.safeParse(await askIfAllowed(send, 'replSetGetConfig')).data?.config;
  const copies = config?.members.filter(({ arbiterOnly }) => !arbiterOnly).length ?? hosts.length + passives.length;
  const voters = config?.members.filter(({ votes }) => votes > 0).length ?? copies + arbiters.length;
  const set = { copies, arbiters: arbiters.length, voters, failover: hosts.length > 1 && voters > 2 };
  if (config === undefined) return set;
  const { writeConcernMajorityJournalDefault, settings } = config;
  return { ...set, config: { ...settings, writeConcernMajorityJournalDefault } };
}

/** For example, "2 members and 1 arbiter". */
export function sizeOf({ copies, arbiters }: Pick<ReplicaSet, 'copies' | 'arbiters'>): string {
  const members = plural(copies, 'member');
  return arbiters > 0 ? `${members} and ${plural(arbiters, 'arbiter')}` : members;
}

/** The write concern that an operator has set, or else the one that MongoDB chooses for these sets. */
export async function defaultWriteConcern(
  send: Send,
  version: string,
  sets: readonly ReplicaSet[],
): Promise<Settings['w']> {
  const defaults = defaultsSchema.safeParse(await askIfAllowed(send, 'getDefaultRWConcern')).data;
  if (defaults !== undefined) return defaults.defaultWriteConcern.w;
  // Since 5.0 the default is a majority, unless arbiters would make that depend on every member with data.
  return parseInt(version) < 5 || sets.some(needsEveryCopy) ? 1 : 'majority';
}

function needsEveryCopy({ voters, arbiters }: ReplicaSet): boolean {
  const majority = Math.floor(voters / 2) + 1;
  return arbiters > 0 && voters - arbiters <= majority;
}

/** Runs an administrative command. Returns undefined if the account may not run it, or the server lacks it. */
export async function askIfAllowed(send: Send, command: string): Promise<unknown> {
  try {
    return await send({ [command]: 1 }, 'admin');
  } catch (error) {
    if (isDenied(error) || messageOf(error).includes('no such command')) return undefined;
    throw error;
  }
}
