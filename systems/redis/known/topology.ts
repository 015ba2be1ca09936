import { labelOf, type Node } from '../../../src/internal.js';
import { listIn, type Reply } from '../resp.js';
import { acceptsWrites, pairsIn, type Belief } from '../status.js';
import { requireLinked } from './active-replicas.js';
import { primaryOf } from './inspect.js';
import { addressIn, ask, behind, look, type Fields } from './servers.js';
import type { Settings } from './settings.js';

/** The servers and sentinels among the nodes of a run. */
export class Topology {
  readonly servers: readonly Node[];
  readonly sentinels: readonly Node[];
  /** The command that asks a sentinel for the primary. */
  readonly askMaster: readonly string[];
  readonly #settings: Settings;
  readonly #unlisted = new Map<string, Node>();

  constructor(nodes: readonly Node[], settings: Settings) {
    this.servers = nodes.filter(({ name }) => name in settings.ports);
    this.sentinels = nodes.filter(({ name }) => settings.sentinels.includes(name));
    this.askMaster = ['SENTINEL', 'MASTER', settings.group?.name ?? ''];
    this.#settings = settings;
  }

  /** Parses a sentinel's reply to `askMaster`. Returns undefined if no node is known by the address in it. */
  beliefIn(reply: Reply | undefined, sentinel: Node): Belief | undefined {
    const fields = pairsIn(reply);
    if (fields.size === 0) return undefined;
    const { host, port } = addressIn(fields);
    const epoch = Number(fields.get('config-epoch'));
    if (this.servers.length === 0) {
      const place = `${sentinel.name} ${host}:${port}`;
      const master = this.#unlisted.get(place) ?? behind(sentinel, { host, port });
      this.#unlisted.set(place, master);
      return { master, epoch };
    }
    const [master, other] = this.servers.filter(
      ({ name, instance }) => this.#settings.ports[name] === port && instance?.hosts().includes(host) === true,
    );
    return master === undefined || other !== undefined ? undefined : { master, epoch };
  }

  /** Returns the first server that claims to be the primary. */
  claimant(signal: AbortSignal): Promise<Node | undefined> {
    const claims = this.servers.map(async (node) => {
      if (await this.#isPrimary(node, signal)) return node;
      throw new Error('not the primary');
    });
    return Promise.any(claims).catch(() => undefined);
  }

  /** Returns the servers that act as primary, starting with the one that the sentinels chose last. */
  async primaries(signal: AbortSignal): Promise<readonly Node[]> {
    const beliefOf = async (node: Node): Promise<Belief | undefined> =>
      this.beliefIn(await ask(node, this.askMaster, signal).catch(() => undefined), node);
    const [claims, beliefs] = await Promise.all([
      Promise.all(this.servers.map((node) => this.#isPrimary(node, signal))),
      Promise.all(this.sentinels.map(beliefOf)),
    ]);
    const chosen = beliefs.flatMap((belief) => belief ?? []).sort((a, b) => b.epoch - a.epoch)[0]?.master;
    if (this.servers.length === 0 && chosen !== undefined) return [chosen];
    return this.servers.filter((_, i) => claims[i]).sort((a, b) => Number(b === chosen) - Number(a === chosen));
  }

  /** Rejects until all replicas follow one primary, and every sentinel knows them and the other sentinels. */
  async complete(signal: AbortSignal): Promise<void> {
    const servers = await look(this.servers.length > 0 ? this.servers : await this.primaries(signal), signal);
    if (this.#settings.writer !== undefined) return requireLinked(servers);
    const { node, info } = primaryOf(servers);
    const expected = { replicas: Number(info.get('connected_slaves')), sentinels: this.sentinels.length - 1 };
    for (const sentinel of this.sentinels) {
      const master = pairsIn(await ask(sentinel, this.askMaster, signal));
      if (master.get('runid') !== info.get('run_id') || master.get('flags') !== 'master')
        throw new Error(`${labelOf(sentinel)} does not see ${labelOf(node)} as a working primary`);
      for (const [kind, count] of Object.entries(expected)) {
        const known = listIn(await ask(sentinel, ['SENTINEL', kind, master.get('name') ?? ''], signal))
          .map(pairsIn)
          .filter(isInTouch);
        if (known.length < count) throw new Error(`${labelOf(sentinel)} knows ${known.length} of ${count} ${kind}`);
      }
    }
  }

  async #isPrimary(node: Node, signal: AbortSignal): Promise<boolean> {
    const { writer = node.name } = this.#settings;
    return node.name === writer && acceptsWrites(await ask(node, ['ROLE'], signal).catch(() => null));
  }
}

/** Whether a sentinel reaches this replica or peer. Valkey keeps `master_down` on its peers after a failover. */
export function isInTouch(fields: Fields): boolean {
  return fields.get('runid') !== '' && !/\b([so]_down|disconnected)\b/.test(fields.get('flags') ?? '');
}
