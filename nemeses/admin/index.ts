import { gen, Random, type Nemesis, type Run } from '../../src/index.js';
import { ADMIN, adminCallsOf, heeding, isAdminValue, type AdminValue } from '../../src/internal.js';

/** The time limit of a call, in milliseconds. It is long enough to outlast most faults. */
export const ADMIN_CALL_MS = 30_000;
/** The bounds of the pause before a call, in milliseconds. It is short, so that many faults meet a call. */
const PAUSE_MS = { least: 100, most: 900 };
const MAX_DESCRIPTION_LENGTH = 300;

/**
 * Makes the system's administrative calls of these names, one at a time. Its kinds depend on the system, so unlike
 * the other nemeses it is not registered, and a plan has it in a field of its own.
 */
export function adminNemesis(names: readonly string[]): Nemesis {
  return {
    name: ADMIN,
    description: 'Makes the administrative calls that the system offers, such as moving a shard.',
    needs: [],
    kinds: Object.fromEntries(names.map((name) => [name, `Calls ${name}.`])),
    create: (run) => ({
      generator: (random) => gen.fromIterable(steps(names, random)),
      invoke: ({ value }, signal) => perform(value, run, signal),
      // The load ends only when the call in progress has, and a call leaves nothing to undo.
      heal: async () => [],
    }),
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

async function perform(value: unknown, run: Run, signal: AbortSignal) {
  if (!isAdminValue(value)) throw new Error('the value does not describe an administrative call');
  const call = adminCallsOf(run.system)[value.kind];
  if (call === undefined) throw new Error(`${run.system.name} no longer offers this call`);
  const limit = run.clock.within(ADMIN_CALL_MS, signal);
  const calling = Promise.resolve(call(run.cluster.nodes, Random.fromSeed(value.seed), limit));
  const answer: unknown = await heeding(limit, calling);
  // A function in JavaScript may return nothing, or a server's whole response.
  const description = typeof answer === 'string' && answer !== '' ? answer.slice(0, MAX_DESCRIPTION_LENGTH) : 'done';
  return { ...value, description };
}
