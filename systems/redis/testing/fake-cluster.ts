import { onTestFinished } from 'vitest';
import type { Node } from '../../../src/internal.js';
import { arrayReply, FakeServer } from './fake-server.js';

const OK = '+OK\r\n';

/** A member of a cluster, as far as moving one slot goes. Its ID, its name and its address are the same word. */
export interface FakeMember {
  readonly id: string;
  follows?: string | undefined;
  epoch: number;
  /** Changes with a restart. */
  runId: number;
  /** Who has the slot, as far as this member knows. */
  owner: string;
  importing?: boolean | undefined;
  migrating?: string | undefined;
  /** The members that it cannot reach. */
  suspects: string[];
  /** The keys of the slot, with their values. */
  keys: Map<string, string>;
  /** Keys that it lists, but does not have. */
  phantoms: string[];
}

/** The slots that never move, by primary. Only a and its replica have no entry. */
const OTHER_SLOTS: Readonly<Record<string, string>> = { b: '100-199', c: '200-16383' };

/** The shards of a, b and c, and r as a replica of a. Slot 0 is the one that moves, and a has it. */
export class FakeCluster {
  readonly a = memberOf('a');
  readonly b = memberOf('b');
  readonly c = memberOf('c');
  readonly r: FakeMember = { ...memberOf('r'), follows: 'a' };
  readonly nodes: Node[] = [];
  /** The commands that changed something, each after the name of its server. */
  readonly changes: string[] = [];
  /** Called after each change. If it returns true, the connection breaks before the reply. */
  breaks = (): boolean => false;
  /** Returns the error with which a command is refused, given the name of its server and its words. */
  refusal = (_command: string): string | undefined => undefined;
  /** Whether the other members learn of a new owner by themselves. */
  gossips = true;
  readonly #members = [this.a, this.b, this.c, this.r];

  static async start(): Promise<FakeCluster> {
    const cluster = new FakeCluster();
    for (const member of cluster.#members) cluster.nodes.push(await cluster.#serve(member));
    return cluster;
  }

  async #serve(member: FakeMember): Promise<Node> {
    const server = new FakeServer();
    await server.listen();
    onTestFinished(() => server[Symbol.asyncDispose]());
    server.behaviour = (words) => {
      const refusal = this.refusal(`${member.id}: ${words.join(' ')}`);
      if (refusal !== undefined) return `-${refusal}\r\n`;
      return this.#query(member, words) ?? this.#change(member, words);
    };
    const endpoint = { host: '127.0.0.1', port: server.port };
    return { name: member.id, endpoint: () => endpoint, instance: { argv: [], env: {} } } as unknown as Node;
  }

  #query(member: FakeMember, words: readonly string[]): string | undefined {
    const [command, part] = words;
    if (command === 'INFO') return `+run_id:${member.runId}\r\n`;
    if (command === 'MIGRATE' && !member.keys.has(words.at(-1) ?? '')) return '+NOKEY\r\n';
    if (command === 'PING' || command === 'ASKING') return OK;
    if (part === 'GETKEYSINSLOT') return arrayReply([...member.keys.keys(), ...member.phantoms]);
    if (command === 'MEMORY') return `:${member.keys.get(words[2] ?? '')?.length ?? 0}\r\n`;
    if (part !== 'NODES') return undefined;
    const text = this.#members.map((other) => this.#lineOf(other, member)).join('\n');
    return `$${text.length}\r\n${text}\r\n`;
  }

  #lineOf({ id, follows, epoch }: FakeMember, viewer: FakeMember): string {
    const flags = [id === viewer.id && 'myself', viewer.suspects.includes(id) && 'fail?', 'member'].filter(Boolean);
    const others = OTHER_SLOTS[id] ?? '1-99';
    const open = id === viewer.id && viewer.importing === true && '[0-<-a]';
    const slots = [viewer.owner === id && '0', follows === undefined && others, open].filter(Boolean);
    return `${id} ${id}:6379@16379 ${flags.join()} ${follows ?? '-'} 0 0 ${epoch} connected ${slots.join(' ')}`;
  }

  #change(member: FakeMember, words: readonly string[]): string {
    this.changes.push(`${member.id}: ${words.join(' ')}`);
    const reply = this.#execute(member, words);
    return this.breaks() ? 'break' : reply;
  }

  #execute(member: FakeMember, words: readonly string[]): string {
    const [command, first = '', , state, id = ''] = words;
    if (command === 'MIGRATE') return this.#migrate(member, first, words.at(-1) ?? '');
    if (command === 'DEL') member.keys.delete(first);
    else if (first === 'BUMPEPOCH') this.#spread();
    else if (state === 'STABLE') Object.assign(member, { importing: undefined, migrating: undefined });
    else if (state === 'NODE') return this.#assign(member, id);
    else if ((state === 'MIGRATING') !== (member.owner === member.id)) return '-ERR wrong owner\r\n';
    else if (state === 'MIGRATING') member.migrating = id;
    else member.importing = true;
    return OK;
  }

  #migrate(source: FakeMember, host: string, key: string): string {
    const target = this.#members.find(({ id }) => id === host);
    if (target?.importing !== true) return '-ERR Target instance replied with error: MOVED 0\r\n';
    if (target.owner !== source.id) return '-ERR Target instance replied with error: CLUSTERDOWN\r\n';
    if (target.keys.has(key)) return '-ERR Target instance replied with error: BUSYKEY\r\n';
    target.keys.set(key, source.keys.get(key) ?? '');
    source.keys.delete(key);
    return OK;
  }

  #assign(member: FakeMember, owner: string): string {
    if (member.owner === member.id && owner !== member.id && member.keys.size > 0) return '-ERR I hold keys\r\n';
    Object.assign(member, { owner, migrating: undefined });
    if (owner !== member.id) return OK;
    member.importing = undefined;
    if (this.gossips) this.#spread();
    return OK;
  }

  #spread(): void {
    for (const member of this.#members) member.owner = this.b.owner;
  }
}

function memberOf(id: string): FakeMember {
  return { id, epoch: 1, runId: 1, owner: 'a', suspects: [], keys: new Map(), phantoms: [] };
}
