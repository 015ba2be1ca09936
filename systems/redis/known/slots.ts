import { labelOf, type Node } from '../../../src/internal.js';
import { ask } from './servers.js';

export const SLOTS = 16_384;

/** One line of CLUSTER NODES. */
export interface Member {
  readonly id: string;
  /** The address that it announces, which may work only inside the cluster's network. */
  readonly address: string;
  /** Where the other members connect to it. */
  readonly ip: string;
  readonly port: string;
  readonly flags: readonly string[];
  /** The ID of its primary, if it is a replica. */
  readonly follows: string | undefined;
  readonly epoch: number;
  readonly ranges: readonly (readonly [number, number])[];
  /** The slots that it is handing over, with the ID of each one's recipient. A node reports only its own. */
  readonly migrating: ReadonlyMap<number, string>;
  /** The slots that it is receiving. */
  readonly importing: readonly number[];
}

/** The cluster as one node sees it. */
export interface View {
  readonly node: Node;
  readonly self: Member;
  readonly members: readonly Member[];
}

export async function viewAt(node: Node, signal: AbortSignal): Promise<View> {
  const reply = await ask(node, ['CLUSTER', 'NODES'], signal);
  const members = typeof reply === 'string' ? reply.trim().split(/\r?\n/).map(memberIn) : [];
  const self = members.find(({ flags }) => flags.includes('myself'));
  if (self === undefined) throw new Error(`${labelOf(node)} does not list itself in CLUSTER NODES`);
  return { node, self, members };
}

export function viewsAt(nodes: readonly Node[], signal: AbortSignal): Promise<readonly View[]> {
  return Promise.all(nodes.map((node) => viewAt(node, signal)));
}

function memberIn(line: string): Member {
  const [id = '', place = '', flags = '', follows, , , epoch, , ...slots] = line.split(' ');
  const [address = '', hostname = ''] = place.replace(/@\d+/, '').split(',');
  const colon = address.lastIndexOf(':');
  const migrations = [...line.matchAll(/\[(\d+)->-(\w+)\]/g)];
  return {
    id,
    address: hostname === '' ? address : hostname + address.slice(colon),
    ip: address.slice(0, colon),
    port: address.slice(colon + 1),
    flags: flags.split(','),
    follows: follows === '-' ? undefined : follows,
    epoch: Number(epoch),
    ranges: slots
      .filter((range) => /^\d/.test(range))
      .map((range) => range.split('-').map(Number))
      .map(([first = 0, last = first]) => [first, last]),
    migrating: new Map(migrations.map(([, slot, to = '']) => [Number(slot), to])),
    importing: [...line.matchAll(/\[(\d+)-<-/g)].map(([, slot]) => Number(slot)),
  };
}

export function hasSlots({ ranges }: Member): boolean {
  return ranges.length > 0;
}

export function slotCount({ ranges }: Member): number {
  return ranges.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

export function firstSlot({ ranges }: Member): number {
  return Math.min(...ranges.map(([first]) => first));
}

/** Whether the node that lists a member cannot reach it. */
export function isAbsent({ flags }: Member): boolean {
  return flags.some((flag) => ['fail', 'fail?', 'noaddr', 'handshake'].includes(flag));
}

export function owns({ ranges }: Member, slot: number): boolean {
  return ranges.some(([first, last]) => first <= slot && slot <= last);
}

/** The ID of the member that has a slot, as far as one node knows. */
export function ownerIn({ members }: View, slot: number): string | undefined {
  return members.find((member) => owns(member, slot))?.id;
}

/** The primaries that a replica can replace. That takes the votes of most primaries, so there must be three. */
export function replaceable(members: readonly Member[]): readonly Member[] {
  const primaries = members.filter(hasSlots);
  const candidates = members.filter(({ flags }) => !flags.includes('nofailover'));
  return primaries.length < 3 ? [] : primaries.filter(({ id }) => candidates.some(({ follows }) => follows === id));
}

/** The slot of all keys with this hash tag, from its CRC-16/XMODEM. */
export function slotOf(tag: string): number {
  let crc = 0;
  for (const byte of Buffer.from(tag)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc >= 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc % SLOTS;
}
