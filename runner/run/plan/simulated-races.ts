import type { System } from '../../../src/plugin/system.js';
import { Random } from '../../../src/random/random.js';
import { nemesesIn } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import type { RunParts } from '../record/provision.js';
import type { Faults } from './dice.js';
import { FaultTable } from './fault-table.js';
import { RACE } from './names.js';
import { traitsOfNamed } from './nemeses.js';
import { concurrencyOn, withDrawnOptions, type Pinned } from './pinned.js';
import { loadOf } from './portfolio.js';
import { defaultRaces } from './races.js';
import { allowedFaults, isPossible, suitable } from './available.js';
import { RoundDrawer } from './round-drawer.js';

/**
 * Every sixth seed steers elections, which costs about five times as much as another run. A random share would leave
 * some short searches with hardly any.
 */
const EVERY = 6;
/** Each run plays the short sequences, and one of the long ones in turn. `stale-acks` often has no visible effect. */
const SHORT = ['stale-acks', 'unheard-winner', 'comeback', 'stale-acks'];
/** Later rounds would repair what this one breaks before the final reads see it. */
const LAST = 'half-caught-up';
const LONG = ['second-winner', 'stale-votes', 'half-repaired', 'seesaw'];
/** Three nodes miss some races. The rate is high because the decisive writes must begin within a tenth of a second. */
const LOAD = { nodes: 5, rate: 400, mostMs: 40_000 };
/** With less time, hardly one sequence would follow the probe. */
const LEAST_MS = 6000;
const OPTION_DRAWS = 10;

/** Returns the plan of a simulated run that steers elections, or undefined if this seed or system has none. */
export function drawRaces(plan: Plan, parts: RunParts, pinned: Pinned): Plan | undefined {
  const { system, provider } = parts;
  const isItsTurn = plan.seed % EVERY === EVERY - 1;
  const isTooShort = pinned.time && plan.timeMs < LEAST_MS;
  if (!isItsTurn || isTooShort) return undefined;

  const random = Random.fromSeed(plan.seed).fork('races');
  const nodes = pinned.nodes ? plan.nodes : LOAD.nodes;
  const table = new FaultTable(parts, { ...plan, nodes });
  const usable = defaultRaces(table).addsRaces ? [...plan.nemeses, RACE] : plan.nemeses;
  const faults = allowedFaults(usable, table, plan.paces);
  const sequences = drawSequences(plan.seed, faults, table, random);
  if (sequences.length === 0) return undefined;
  const systemOptions = drawOptions(plan, nodes, system, pinned, random);
  if (systemOptions === undefined) return undefined;

  const draw = new RoundDrawer({ faults }, random);
  const rounds = [...draw.probe(), ...draw.requested(sequences)];
  const acting = [...nemesesIn(rounds)];
  const { perNode, keys, rereads } = loadOf(random);
  return {
    ...plan,
    nodes,
    systemOptions,
    rounds,
    rereads,
    keys,
    schedule: [...new Set(sequences)],
    nemeses: acting,
    ...(pinned.time ? {} : { timeMs: LOAD.mostMs, playsOnce: true }),
    nemesisTraits: traitsOfNamed(acting),
    concurrency: pinned.concurrency === true ? concurrencyOn(nodes, plan) : perNode * nodes,
    rate: pinned.rate ? plan.rate : LOAD.rate,
    // On a wild network, messages would not arrive within a hop.
    world: provider.virtual?.reseed(undefined, random.fork('world')),
  };
}

/** Draws the order of the sequences, and keeps those that the run allows. */
function drawSequences(seed: number, faults: Faults, table: FaultTable, random: Random): readonly string[] {
  const long = LONG[Math.floor(seed / EVERY) % LONG.length] ?? '';
  const order = [...random.shuffle([...SHORT, long]), LAST];
  return suitable(order, table).filter((name) => isPossible(name, faults, random));
}

/** Draws options of the system under which a bare majority can elect a leader. Returns undefined if it finds none. */
function drawOptions(plan: Plan, nodes: number, system: System, pinned: Pinned, random: Random) {
  const theme = system.simulate?.matters?.includes('leaders') === false ? {} : ({ matter: 'leaders' } as const);
  for (let i = 0; i < OPTION_DRAWS; i++) {
    const drawn = system.simulate?.draw?.(random.fork(`options ${i}`), { nodes, ...theme });
    const options = withDrawnOptions(plan, drawn, pinned);
    const parsed = system.options.safeParse(options);
    if (!parsed.success) continue;
    const quorum = system.quorum?.(parsed.data, nodes) ?? 0;
    if (quorum <= nodes / 2 + 1) return options;
  }
  return undefined;
}
