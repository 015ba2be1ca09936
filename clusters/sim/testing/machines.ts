import { Random, type Machine, type Simulation, type UnexpectedExit } from '../../../src/internal.js';
import type { SimClock } from '../clock.js';
import { testClock } from './clock.js';
import { DISK_MODEL, SimDisk } from '../disk/index.js';
import { DATA_DIR, SimNode, type SimNodeSpec } from '../node.js';

/** The entry point of a test program. Returns the exit code if it exits immediately. */
export type Program = (machine: Machine, argv: readonly string[]) => number | undefined | void;

/** Wraps a test program as a simulation. */
export function programs(program: Program): Simulation {
  return {
    run: (_, argv, machine) => program(machine, argv) ?? undefined,
    clockErrorRate: () => 0,
    describe: () => ({ sort: 'test' }),
    sortOf: () => 'test',
  };
}

/** A node with its recorded messages, reports and exits. */
export interface Bench {
  readonly clock: SimClock;
  readonly node: SimNode;
  readonly reports: string[];
  readonly sent: { readonly to: string; readonly message: unknown }[];
  readonly exits: UnexpectedExit[];
}

/** Creates a node whose program takes 10 ms to start. */
export function benchOf(program: Program, spec: Partial<SimNodeSpec> = {}): Bench {
  const clock = testClock();
  const reports: string[] = [];
  const sent: { readonly to: string; readonly message: unknown }[] = [];
  const exits: UnexpectedExit[] = [];
  const random = Random.fromSeed('bench');
  const node = new SimNode({
    name: 'n1',
    index: 0,
    clock,
    random,
    simulation: programs(program),
    disk: new SimDisk({ node: 'n1', folder: DATA_DIR, model: DISK_MODEL, random }),
    rateError: 0,
    startMs: [10, 10],
    ports: ['client', 'peer'],
    send: (to, message) => void sent.push({ to, message }),
    onState: (state) => void reports.push(state),
    onRole: (role) => void reports.push(`role ${role}`),
    onUnexpectedExit: (exit) => void exits.push(exit),
    log: (text) => void reports.push(`log ${text.trimEnd()}`),
    ...spec,
  });
  return { clock, node, reports, sent, exits };
}

/** How a node starts its program. */
export const SPEC = { argv: ['javascript', 'program', 'a', 'b'], logFile: 'log' } as const;

/** Starts the node's program, and waits until it has begun. */
export async function started(bench: Bench): Promise<Bench> {
  await bench.node.start(SPEC);
  await bench.clock.sleep(10);
  return bench;
}
