/** A simulated transactional store with its clients. The same options always give the same history. */
import { Random, type Op } from '../../../src/internal.js';
import { Engine, type Running, type Session } from './engine.js';
import { invocationOf, opOf, type Step } from './steps.js';
import { settingsOf, STORE_BUGS, type StoreOptions, type StoreSettings } from './store-options.js';

export { STORE_BUGS, STORE_MODES, type StoreBug, type StoreOptions } from './store-options.js';

interface Client {
  process: number;
  session: Session;
  current: Running | undefined;
  /** The client's next transaction, if a bug has run it already. */
  ahead: Running | undefined;
  isUnknown: boolean;
}

/** Draws transactions. Keys are numbered from 0, and the values of each key from 1. */
class Requests {
  readonly #active: number[];
  /** For each key, the number of its writes. */
  readonly writes: number[];

  constructor(
    private readonly settings: StoreSettings,
    private readonly random: Random,
  ) {
    this.#active = Array.from({ length: settings.keys }, (_, key) => key);
    this.writes = this.#active.map(() => 0);
  }

  /** A third of the transactions only read, a third read what they write, and the others mix reads and writes. */
  next(): readonly Step[] {
    const { random, settings } = this;
    const shapes = settings.bug && STORE_BUGS[settings.bug].shapes;
    const shape = random.pick(shapes ?? ['reads', 'updates', 'mixed']);
    const steps: Step[] = [];
    const length = shapes ? shape.length : 1 + random.int(settings.steps);
    for (let i = 0; i < length; i++) {
      const slot = random.int(settings.keys);
      const key = this.#active[slot] as number;
      const writes = shapes ? shape[i] === 'w' : shape === 'updates' || (shape === 'mixed' && random.int(2) === 0);
      if (writes) this.write(steps, key, shape === 'updates');
      else steps.push(['r', key, null]);
      if ((this.writes[key] ?? 0) >= settings.writesPerKey) this.#active[slot] = this.writes.push(0) - 1;
    }
    return steps;
  }

  write(steps: Step[], key: number, readsFirst: boolean): Step[] {
    const { hasLists, blindWrites } = this.settings;
    if ((readsFirst || !(hasLists || blindWrites)) && steps.every((step) => step[1] !== key))
      steps.push(['r', key, null]);
    steps.push([hasLists ? 'append' : 'w', key, (this.writes[key] = (this.writes[key] ?? 0) + 1)]);
    return steps;
  }
}

/** Yields the events of a history one by one, so that a long one need not be kept. */
export function* storeEvents(options: StoreOptions = {}): Generator<Op> {
  const settings = settingsOf(options);
  const random = Random.fromSeed(settings.seed);
  const engine = new Engine(settings, random.fork('engine'));
  const requests = new Requests(settings, random.fork('requests'));
  const newClient = (process: number): Client => ({
    process,
    session: engine.session(process),
    current: undefined,
    ahead: undefined,
    isUnknown: false,
  });
  const clients = Array.from({ length: settings.clients }, (_, process) => newClient(process));
  let [index, started, open, processes] = [0, 0, 0, settings.clients];

  /** Runs the client's next transaction, a write to the same key, before its current one. */
  function runAhead(client: Client, { bug, isReader, steps }: Running): void {
    const step = steps.find(([f]) => isReader || f !== 'r');
    if (step === undefined || client.isUnknown || started >= settings.transactions) return;
    if (bug !== (isReader ? 'writes-follow-reads' : 'monotonic-writes')) return;
    client.ahead = engine.start(client.session, requests.write([], step[1] as number, false), false);
    engine.advance(client.ahead);
    started++;
    open++;
  }

  while (started < settings.transactions || open > 0) {
    const seat = random.int(clients.length);
    const client = clients[seat] as Client;
    const { process, current, ahead } = client;
    if (current === undefined && ahead !== undefined) {
      [client.current, client.ahead] = [ahead, undefined];
      yield opOf({ process, type: 'invoke', value: invocationOf(ahead.steps) }, index++);
    } else if (current === undefined) {
      if (started >= settings.transactions) continue;
      client.isUnknown = random.float() < settings.unknown;
      const mustFail = random.float() < (client.isUnknown ? 0.5 : settings.failed);
      client.current = engine.start(client.session, requests.next(), mustFail);
      started++;
      open++;
      runAhead(client, client.current);
      yield opOf({ process, type: 'invoke', value: client.current.steps }, index++);
    } else if (current.outcome === undefined) {
      engine.advance(current);
    } else {
      const type = client.isUnknown ? 'info' : current.outcome;
      yield opOf({ process, type, value: type === 'ok' ? current.results : current.steps }, index++);
      open--;
      client.current = undefined;
      if (client.isUnknown) clients[seat] = newClient(processes++);
    }
  }
  if (!settings.finalReads) return;
  for (let key = 0; key < requests.writes.length; key++) {
    yield opOf({ process: processes, type: 'invoke', value: [['r', key, null]] }, index++);
    yield opOf({ process: processes, type: 'ok', value: [['r', key, engine.latest(key)]] }, index++);
  }
}

export function storeHistory(options: StoreOptions = {}): readonly Op[] {
  return [...storeEvents(options)];
}
