import {
  FaultlineError,
  hashString,
  mix32,
  type AppliedFaults,
  type LinkFault,
  type LinkName,
  type LinkProbe,
  type LinkStats,
  type MessageHit,
  type MessageWords,
  type Net,
  type TraceEvent,
} from '../../src/internal.js';
import { combineFaults, WHOLE } from '../shared/links/link-state.js';
import { takeAllHits } from '../shared/links/message-hits.js';
import type { SimClock } from './clock.js';
import { Fates, unit } from './fates.js';
import { count, idleLink, NOMINAL_BYTES, Probe, probed, statsOf, type Flight, type Link, type Way } from './link.js';
import { MessageFaults } from './message-faults.js';
import { Moments } from './moments.js';
import { CALM, type SimSetting } from './setting.js';

/** Receives a node's messages. */
export interface Receiver {
  /** The number of the program's incarnation, or undefined if none is running. */
  readonly life: number | undefined;
  deliver(from: string, message: unknown): void;
}

export interface SimNetworkOptions {
  readonly nodes: readonly string[];
  readonly clock: SimClock;
  readonly seed: number;
  readonly setting: SimSetting['network'];
  readonly receivers: ReadonlyMap<string, Receiver>;
  readonly describe: (message: unknown) => MessageWords;
  readonly sortOf: (message: unknown) => string;
  /** Called for every message once it has arrived or is lost. */
  readonly trace?: (event: TraceEvent) => void;
}

/** The maximum extra delay of a reordered message. */
const OVERTAKEN_MS = 60;
const PROBES = 12;
/** A probe's transit time on a healthy link. */
const PROBE_NS = 5e5;
const PROBE_LIMIT_MS = 700;

/**
 * The links between simulated nodes. The random choices for a link's nth message depend only on the seed, the link and
 * n. Removing events elsewhere therefore changes as little as possible, which makes shrinking effective.
 */
export class SimNetwork implements Net {
  readonly moments: Moments;
  readonly #wild: Fates;
  readonly #calm: Fates;
  #healed = false;
  readonly #options: SimNetworkOptions;
  readonly #links: Link[] = [];
  /** Links by sender, then by receiver. */
  readonly #ways = new Map<string, Map<string, Link>>();
  /** Only for the links that have had a fault for single messages. */
  readonly #messageFaults = new Map<Link, MessageFaults>();

  constructor(options: SimNetworkOptions) {
    this.#options = options;
    this.moments = new Moments(options.clock);
    const world = mix32(options.seed ^ mix32(options.setting.seed));
    this.#wild = new Fates(options.setting, world);
    this.#calm = new Fates({ ...CALM.network, order: this.#wild.keepsOrder ? 'fifo' : 'uniform' }, world);
    for (const from of options.nodes) {
      const ways = new Map<string, Link>();
      this.#ways.set(from, ways);
      for (const to of options.nodes) {
        if (from === to) continue;
        const key = mix32(hashString(`${from}>${to}`) ^ world);
        const troubled = options.setting.troubled?.includes(`${from}>${to}`) ?? true;
        const link = idleLink({ from, to }, key, troubled);
        ways.set(to, link);
        this.#links.push(link);
      }
    }
  }

  /** Sends a message along a link. */
  send(from: string, to: string, message: unknown): void {
    const link = this.#link(from, to);
    const sort = this.#options.sortOf(message);
    this.moments.pass('sent', sort, from, to);
    const flight = { message, sort, sentNs: this.#options.clock.now(), life: this.#options.receivers.get(to)?.life };
    const isTaken = link.trouble.messages !== undefined && this.#messageFaultsOn(link).intercept(flight);
    if (!isTaken) this.#dispatch(link, flight);
  }

  /** Drops the held messages to and from a node whose program has exited, as closing its connections would. */
  forget(node: string): void {
    if (this.#options.setting.order !== 'fifo') return;
    for (const link of this.#links) {
      if (link.from !== node && link.to !== node) continue;
      for (const flight of link.held) this.#tell(link, flight, 'down');
      link.held = [];
    }
  }

  async apply(owner: string, faults: readonly LinkFault[]): Promise<AppliedFaults> {
    for (const { from, to } of faults) this.#link(from, to);
    for (const link of this.#links)
      this.#set(
        link,
        owner,
        faults.filter(({ from, to }) => from === link.from && to === link.to),
      );
    for (const link of this.#links) this.#widen(link);
    for (const link of this.#links) this.#release(link);
    for (const faults of this.#messageFaults.values()) faults.linkChanged();
    const now = this.#options.clock.now();
    return { by: 'simulated network', interval: [now, now] };
  }

  async clear(owner: string): Promise<void> {
    await this.apply(owner, []);
  }

  /**
   * Also ends the setting's own delays and loss, because a system cannot be expected to recover on a network that stays
   * hostile.
   */
  async heal(): Promise<void> {
    this.#healed = true;
    for (const link of this.#links) {
      link.byOwner.clear();
      link.trouble = WHOLE;
      this.#widen(link);
    }
    for (const link of this.#links) this.#release(link);
    for (const faults of this.#messageFaults.values()) faults.linkChanged();
  }

  async stats(): Promise<readonly LinkStats[]> {
    return this.#links.map(statsOf);
  }

  async probe(links: readonly LinkName[] = this.#links): Promise<readonly LinkProbe[]> {
    const { clock } = this.#options;
    const tried = links.map((name) => ({ name, link: this.#link(name.from, name.to), probes: [] as Probe[] }));
    const missing = (): boolean =>
      tried.some(
        ({ probes, link }) => link.trouble.drop === undefined && probes.some(({ arrivals }) => arrivals.length === 0),
      );
    for (let i = 0; i < PROBES; i++) {
      for (const { link, probes } of tried) {
        const probe = new Probe(clock.now());
        probes.push(probe);
        this.#dispatch(link, { message: probe, sort: '', sentNs: probe.sentNs, life: undefined });
      }
      await clock.sleep(1);
    }
    for (let waitedMs = 0; waitedMs < PROBE_LIMIT_MS && missing(); waitedMs += 20) await clock.sleep(20);
    return tried.map(({ name, link, probes }) => {
      link.held = link.held.filter(({ message }) => !(message instanceof Probe));
      return probed(name, probes);
    });
  }

  faulty(): boolean {
    return this.#links.some(({ byOwner }) => byOwner.size > 0);
  }

  async takeHits(): Promise<readonly MessageHit[]> {
    return takeAllHits([...this.#messageFaults.values()].map(({ hits }) => hits));
  }

  #messageFaultsOn(link: Link): MessageFaults {
    const known = this.#messageFaults.get(link);
    if (known !== undefined) return known;
    const faults = new MessageFaults(link, {
      clock: this.#options.clock,
      keepsOrder: this.#wild.keepsOrder,
      dispatch: (flight) => this.#dispatch(link, flight),
      discard: (flight) => this.#tell(link, flight, 'cut'),
    });
    faults.linkChanged();
    this.#messageFaults.set(link, faults);
    return faults;
  }

  /** Decides what becomes of a message, and when. */
  #dispatch(link: Link, flight: Flight): void {
    const { trouble } = link;
    const n = link.count++;
    if (trouble.drop === 'reset') return this.#refuse(link, flight);
    if (trouble.drop === 'stall') return this.#hold(link, flight);
    if (trouble.lossRate > 0 && unit(link.key, n, 1) < trouble.lossRate) {
      count(link, flight, 'disturbedChunks');
      return this.#tell(link, flight, 'lost');
    }
    // Probes measure injected faults only, so the setting's own loss and duplication do not apply.
    const natural = !(flight.message instanceof Probe);
    const { nowMs } = this.#options.clock;
    const fates = this.#fatesOn(link);
    if (natural && fates.lost(link.key, n, nowMs, flight.sort)) return this.#tell(link, flight, 'lost');
    this.#plan(link, flight, n, 3);
    if (flight.again === true) return;
    if (trouble.duplicateRate > 0 && unit(link.key, n, 4) < trouble.duplicateRate) {
      count(link, flight, 'disturbedChunks');
      this.#plan(link, flight, n, 5);
    }
    if (natural && fates.twice(link.key, n, nowMs, flight.sort)) this.#plan(link, flight, n, 7);
  }

  #plan(link: Link, flight: Flight, n: number, salt: number): void {
    const { clock } = this.#options;
    const { trouble } = link;
    let atNs =
      flight.message instanceof Probe
        ? clock.now() + PROBE_NS
        : this.#fatesOn(link).arrivalMs(link.key, n, salt, clock.nowMs, flight.sort) * 1e6;
    if (trouble.delayMs > 0 || trouble.jitterMs > 0) {
      count(link, flight, 'delayedChunks');
      atNs += (trouble.delayMs + trouble.jitterMs * unit(link.key, n, salt + 10)) * 1e6;
    }
    if (trouble.bytesPerSecond !== Infinity) atNs = this.#narrow(link, flight, atNs);
    const inOrder = this.#wild.keepsOrder && !(flight.message instanceof Probe);
    if (inOrder) atNs = Math.max(atNs, link.lastArrivalNs);
    if (trouble.reorderRate > 0 && unit(link.key, n, salt + 20) < trouble.reorderRate) {
      count(link, flight, 'disturbedChunks');
      atNs += unit(link.key, n, salt + 30) * OVERTAKEN_MS * 1e6;
    } else if (inOrder) {
      link.lastArrivalNs = atNs;
    }
    const narrow = trouble.bytesPerSecond !== Infinity;
    if (!inOrder && !narrow) {
      clock.at(Math.round(atNs), () => this.#arrive(link, flight), 'plain');
      return;
    }
    const way: Way = {
      flight,
      n,
      salt,
      narrow,
      arrival: clock.at(
        Math.round(atNs),
        () => {
          link.ways.leave(way);
          this.#arrive(link, flight);
        },
        'plain',
      ),
    };
    link.ways.add(way);
  }

  /** Transmits messages one after another, each taking time in proportion to its size. */
  #narrow(link: Link, flight: Flight, atNs: number): number {
    const bytes = flight.message instanceof Probe ? 50 : JSON.stringify(flight.message).length;
    const startNs = Math.max(this.#options.clock.now(), link.busyUntilNs);
    link.busyUntilNs = startNs + (bytes / link.trouble.bytesPerSecond) * 1e9;
    if (link.busyUntilNs > atNs) count(link, flight, 'delayedChunks');
    return Math.max(atNs, link.busyUntilNs);
  }

  #arrive(link: Link, flight: Flight): void {
    const { receivers, clock } = this.#options;
    if (flight.message instanceof Probe) {
      flight.message.arrivals.push(clock.now());
      return;
    }
    if (link.trouble.drop !== undefined) return this.#refuse(link, flight);
    const receiver = receivers.get(link.to);
    const outlived = this.#options.setting.order === 'fifo' && receiver?.life !== flight.life;
    if (receiver?.life === undefined || outlived) return this.#tell(link, flight, 'down');
    link.deliveredChunks++;
    link.deliveredBytes += NOMINAL_BYTES;
    this.#tell(link, flight, undefined);
    receiver.deliver(link.from, flight.message);
    this.moments.pass('received', flight.sort, link.from, link.to);
  }

  #hold(link: Link, flight: Flight): void {
    count(link, flight, 'stalledChunks');
    link.held.push(flight);
  }

  #refuse(link: Link, flight: Flight): void {
    count(link, flight, 'resets');
    this.#tell(link, flight, 'cut');
  }

  #tell(link: Link, { message, sentNs }: Flight, lost: string | undefined): void {
    const { trace, describe, clock } = this.#options;
    if (trace === undefined || message instanceof Probe) return;
    const words = describe(message);
    trace({
      kind: 'message',
      from: link.from,
      to: link.to,
      sentNs,
      ...(lost === undefined ? { arrivedNs: clock.now() } : { lost }),
      ...words,
    });
  }

  #set(link: Link, owner: string, faults: readonly LinkFault[]): void {
    if (faults.length > 0) link.byOwner.set(owner, faults);
    else if (!link.byOwner.delete(owner)) return;
    const before = link.trouble.drop;
    link.trouble = combineFaults([...link.byOwner.values()].flat());
    if (link.trouble.drop !== undefined && link.trouble.drop !== before) this.#cutOff(link);
  }

  /** When a link is cut, messages in flight are held ahead of later ones (stall) or lost (reset). */
  #cutOff(link: Link): void {
    for (const { flight, arrival } of link.ways.takeAll()) {
      arrival.run = undefined;
      if (link.trouble.drop === 'stall') this.#hold(link, { again: true, ...flight });
      else this.#refuse(link, flight);
    }
    link.lastArrivalNs = 0;
  }

  /** When throttling ends, reschedules all queued and later messages from now, in order. */
  #widen(link: Link): void {
    if (link.trouble.bytesPerSecond !== Infinity || !link.ways.left.some(({ narrow }) => narrow)) return;
    const waiting = link.ways.takeAll();
    link.busyUntilNs = link.lastArrivalNs = this.#options.clock.now();
    for (const { arrival } of waiting) arrival.run = undefined;
    for (const { flight, n, salt } of waiting) this.#plan(link, flight, n, salt);
  }

  /** Sends the messages that a cut was holding. */
  #release(link: Link): void {
    if (link.trouble.drop === 'stall' || link.held.length === 0) return;
    const held = link.held;
    link.held = [];
    for (const flight of held) this.#dispatch(link, flight);
  }

  #fatesOn({ troubled }: Link): Fates {
    const {
      setting: { troubledMs },
      clock,
    } = this.#options;
    const inTime = troubledMs === undefined || (clock.nowMs >= troubledMs[0] && clock.nowMs < troubledMs[1]);
    return troubled && inTime && !this.#healed ? this.#wild : this.#calm;
  }

  #link(from: string, to: string): Link {
    const link = this.#ways.get(from)?.get(to);
    if (link === undefined) throw new FaultlineError('no-such-link', `there is no link from "${from}" to "${to}"`);
    return link;
  }
}
