/** Steps an application that is simulated in virtual time. Its actions are functions that send statements. */
import { SimClock } from '../../../clusters/sim/clock.js';
import type { Reply, Statement, StatementGate, StatementTap } from '../../../src/control/statements.js';
import { HELD, type SteppingPlan } from '../../../src/history/holds.js';
import type { Op } from '../../../src/history/op.js';
import type { Director } from '../../../src/plugin/director.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { readAppFile, SETUP } from '../../file.js';
import { Caller } from '../../play/caller.js';
import { scenariosIn } from '../../play/closing.js';
import type { Script } from '../../play/script.js';
import { Survey } from '../../play/survey.js';
import { SteppingNotes, type HeldNote } from '../notes.js';
import { Stepping } from '../stepping.js';

const LATENCY_MS = 0.5;

/** The result of a statement that the database has refused. */
export class Refusal {
  constructor(
    readonly message: string,
    readonly endsTransaction = false,
  ) {}
}

function replyWith(result: unknown): Omit<Reply, 'inTransaction'> {
  if (result instanceof Refusal) return { error: { code: '40000', message: result.message } };
  return typeof result === 'number' ? { values: [String(result)] } : {};
}

/** A connection of the application. Like a real one, it delivers its statements and its replies in order. */
class Connection {
  #inTransaction = false;
  #delivered: Promise<unknown> = Promise.resolve();
  #arrived: Promise<unknown> = Promise.resolve();
  readonly #id: string;

  constructor(
    private readonly world: World,
    private readonly protocol: Statement['protocol'],
    private readonly node: string,
    private readonly database: string,
  ) {
    this.#id = world.newId();
  }

  /** `effect` is what the database does. Rejects if the reply is lost. */
  send<T>(line: string, effect?: () => T | Promise<T>): Promise<T> {
    const answer = this.#execute(line, effect);
    const delivered = Promise.allSettled([this.#delivered, answer]).then(() => answer);
    this.#delivered = delivered;
    return delivered;
  }

  async #execute<T>(line: string, effect?: () => T | Promise<T>): Promise<T> {
    const { world, protocol, node, database } = this;
    const { clock, gate } = world;
    const [text = '', ...values] = protocol === 'redis' ? line.split(' ') : [line];
    const statement = { id: world.newId(), connection: this.#id, database, protocol, node, text, values };
    await (this.#arrived = Promise.all([this.#arrived, gate?.sent(statement)]));
    await clock.sleep(LATENCY_MS);
    const result = (await effect?.()) as T;
    if (/^(BEGIN|COMMIT)/.test(text)) this.#inTransaction = text === 'BEGIN';
    if (result instanceof Refusal && result.endsTransaction) this.#inTransaction = false;
    const reply = { ...replyWith(result), inTransaction: this.#inTransaction };
    if ((await gate?.answered(statement, reply)) === 'cut') throw new Error('reset');
    await clock.sleep(LATENCY_MS);
    return result;
  }
}

/** Makes its callers take turns, as the lock of a row or a mutex does. */
export class Lock {
  #last: Promise<void> = Promise.resolve();

  /** Resolves to the function that releases it. */
  take(): Promise<() => void> {
    const earlier = this.#last;
    return new Promise((taken) => {
      this.#last = new Promise((release) => void earlier.then(() => taken(release)));
    });
  }
}

export class World implements StatementTap {
  readonly clock = new SimClock({ patient: true });
  readonly events: Op[] = [];
  gate: StatementGate | undefined;
  isOver = false;
  /** The state of the application's process. An application that needs a restart sets it. */
  state: 'running' | 'broken' | 'stopped' = 'running';
  #ids = 0;

  newId(): string {
    return String(++this.#ids);
  }

  connect(protocol: Statement['protocol'] = 'postgres', node = 'app', database: string = protocol): Connection {
    return new Connection(this, protocol, node, database);
  }

  /** Sends a statement on a connection of its own. */
  sql<T>(text: string, effect?: () => T | Promise<T>): Promise<T> {
    return this.connect().send(text, effect);
  }

  /** Repeats a background job until the stepping is over. */
  keepDoing(job: () => Promise<unknown>): void {
    const repeat = async (): Promise<void> => {
      while (!this.isOver) await job();
    };
    void repeat();
  }

  async obstacles(): Promise<readonly string[]> {
    return [];
  }

  async watch(gate: StatementGate): Promise<AsyncDisposable> {
    this.gate = gate;
    return { [Symbol.asyncDispose]: async () => void (this.gate = undefined) };
  }

  /**
   * Steps one test. Its functions get a state of their round's own in place of `api`, and no `id`. `race` is
   * explained afterward.
   */
  async step(draft: object, plan: Partial<SteppingPlan> = {}, race?: Script) {
    const file = readAppFile('app.mjs', { tests: { test: draft } });
    const [test] = file.tests;
    if (test === undefined) throw new Error('there is no test');
    const survey = new Survey();
    for (const f of Object.keys(test.actions)) survey.note(test, f, { callMs: 5, requestMs: 5, requests: 1 });
    const states = new Map<unknown, object>();
    const director = this.#directorOf(async (f, key, n) => {
      const state = states.get(key) ?? {};
      states.set(key, state);
      const work = test.actions[f] ?? (f === SETUP ? test.setup : test.read);
      return await work?.(state, '', Number(n));
    });
    const node = {
      name: 'app',
      state: async () => (this.state === 'stopped' ? 'stopped' : 'running'),
      signal: async () => void (this.state = 'stopped'),
      restart: async () => void (this.state = 'running'),
    };
    const system = { ready: async () => undefined };
    const announced: string[] = [];
    const announce = (line: string): void => void announced.push(line);
    const cluster = { nodes: [node], statements: this };
    const run = { clock: this.clock, rate: 0, concurrency: 2, system, cluster, announce };
    const stepping = new Stepping(file, survey, { timeMs: 30_000, hasFaults: true, ...plan });
    const caller = new Caller(testRun(run), director);
    try {
      await stepping.open(caller);
      if (race !== undefined) await stepping.explain(caller, [{ test, scenarios: scenariosIn(race) }]);
    } finally {
      this.isOver = true;
    }
    const held = this.events.filter(({ f }) => f === HELD).map(({ value }) => value as HeldNote);
    return { hasFailed: stepping.failed.has(test), held, stepping, announced, notes: new SteppingNotes(this.events) };
  }

  #directorOf(perform: (f: string, key: unknown, n: unknown) => Promise<unknown>): Director {
    const { events, clock } = this;
    const record = (event: Omit<Op, 'index' | 'time'>): Op => {
      const op = { ...event, index: events.length, time: clock.now() };
      events.push(op);
      return op;
    };
    return {
      events,
      notes: [],
      keys: () => [],
      operationsOn: () => [],
      signal: new AbortController().signal,
      note: (f, value) => void record({ process: 'runner', type: 'info', f, value }),
      call: async (process, { f, key = '', value }) => {
        const invoke = record({ process, type: 'invoke', f, key, value });
        const ending = await perform(f, key, value).then(
          (result) => ({ type: 'ok', value: structuredClone(result) ?? null }) as const,
          () => ({ type: 'info', value }) as const,
        );
        return { invoke, completion: record({ process, f, key, ...ending }) };
      },
    };
  }
}
