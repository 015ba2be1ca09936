import {
  ADMIN,
  adminCallsOf,
  gen,
  heeding,
  isAdminValue,
  Random,
  stretched,
  type AdminValue,
  type Nemesis,
  type Run,
} from '../../src/internal.js';

/** The default time limit of a call, in milliseconds. It is long enough to outlast most faults. */
export const ADMIN_CALL_MS = 30_000;
/** The bounds of the pause before a call, in milliseconds. It is short, so that many faults meet a call. */
const PAUSE_MS = { least: 100, most: 900 };
const MAX_DESCRIPTION_LENGTH = 300;

/**
 * Makes the system's administrative calls of these names, one at a time. Its kinds depend on the system, so unlike
 * the other nemeses it is not registered, and a plan has it in a field of its own.
 */
export function adminNemesis(names: readonly string[], timeoutMs = ADMIN_CALL_MS): Nemesis {
  return {
    name: ADMIN,
    description: 'Makes the administrative calls that the system offers, such as moving a shard.',
    needs: [],
    kinds: Object.fromEntries(names.map((name) => [name, `Calls ${name}.`])),
    create: (run) => {
      const caller = new Caller(run, timeoutMs);
      return {
        generator: (random) => gen.fromIterable(steps(names, random)),
        invoke: ({ value }, signal) => caller.perform(value, signal),
        // The load ends only when the call in progress has, and a call leaves nothing to undo.
        heal: async () => [],
      };
    },
  };
}

/** Pauses and calls, without end. Every call is made once before any is repeated. */
function* steps(names: readonly string[], random: Random): Iterable<gen.Source> {
  for (;;) {
    for (const kind of random.shuffle(names)) {
      const value: AdminValue = { kind, isAdminCall: true, seed: random.uint32() };
      yield gen.synchronize(gen.sleep(PAUSE_MS.least + random.int(PAUSE_MS.most - PAUSE_MS.least)));
      yield { f: 'start', value };
    }
  }
}

/** Makes the calls of one run. */
class Caller {
  /** A call that ignores its signal is still running after its time limit. */
  #isCalling = false;

  constructor(
    private readonly run: Run,
    private readonly timeoutMs: number,
  ) {}

  async perform(value: unknown, signal: AbortSignal) {
    const { system, clock, cluster, systemOptions } = this.run;
    if (!isAdminValue(value)) throw new Error('the value does not describe an administrative call');
    const call = adminCallsOf(system)[value.kind];
    if (call === undefined) throw new Error(`${system.name} no longer offers this call`);
    if (this.#isCalling) throw new Error('the previous call is still running');
    const limit = clock.within(this.timeoutMs, signal);
    const calling = Promise.resolve(call(cluster.nodes, Random.fromSeed(value.seed), limit, systemOptions));
    this.#isCalling = true;
    const settled = calling.finally(() => (this.#isCalling = false));
    const answer: unknown = await heeding(limit, settled).catch((error: unknown) => {
      const isLate = limit.aborted && !signal.aborted;
      throw isLate ? new Error(`not done within ${stretched(this.timeoutMs)} ms (--admin-timeout)`) : error;
    });
    // A function in JavaScript may return nothing, or a server's whole response.
    const description = typeof answer === 'string' && answer !== '' ? answer.slice(0, MAX_DESCRIPTION_LENGTH) : 'done';
    return { ...value, description };
  }
}
