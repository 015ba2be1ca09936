import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { OWN_NODES } from '../src/control/ownership.js';
import { USUAL_TRAITS } from '../src/history/harm.js';
import { targetOf } from '../targets/target.js';
import { ordinaryNemeses } from '../runner/run/plan/nemeses.js';
import { Pool } from '../commands/search/pool.js';
import { runInMemory } from '../runner/run/run.js';
import type { StoredPlan } from '../runner/store/schema.js';
import { timeByArea, type Areas } from './time-by-area.js';
import { runCommand } from './whole-process.js';

const SECONDS = 30;
const NODES = 5;
const CLIENTS = 10;
const RATE = 100;
/** The number of runs before measuring, so that hot code is compiled. */
const WARM_UP = 8;
const RUNS = 16;
const POOL_RUNS = 60;
const SEARCH_RUNS = 200;

const AREAS: Areas = [
  ['/systems/paxos/core/', 'Paxos: the core'],
  ['/systems/paxos/paxos-client', 'clients'],
  ['/src/control/http-client', 'clients'],
  ['/systems/paxos/', 'Paxos: log, snapshots, requests, status'],
  ['/systems/shared/', 'Paxos: log, snapshots, requests, status'],
  ['/clusters/sim/disk/', 'simulated disk'],
  ['/clusters/sim/clock', 'virtual time'],
  ['/clusters/sim/', 'simulated network and machines'],
  ['/src/generator/', 'generator'],
  ['/workloads/', 'generator'],
  ['/runner/run/record/monitor', 'monitor'],
  ['/runner/run/record/', 'interpreter'],
  ['/nemeses/', 'nemeses'],
  ['/checkers/', 'checkers'],
  ['/runner/run/judge/', 'checkers'],
];

type Print = (line: string) => void;
type Faults = 'none' | 'all nemeses';

/**
 * Measures simulated runs of the bundled service, including checking, on one core and on all cores, and a whole search.
 * Also profiles them.
 */
export async function benchSimulation(print: Print = (line) => void process.stdout.write(`${line}\n`)): Promise<void> {
  print(
    `simulated Paxos: ${NODES} nodes, ${CLIENTS} clients, ${RATE} operations per second in total, ` +
      `${SECONDS} simulated seconds, including checking; CPU time per run`,
  );
  print('faults        operations   best ms   median ms   times real time, best   median');
  for (const faults of ['none', 'all nemeses'] as const) print(await speedRow(faults));
  print('');
  print(await searchRow());
  print(await wholeRuns());
  print('');
  print('where the time goes without faults');
  const shares = await timeByArea(AREAS, () => inTurn(plansOf('none', RUNS)));
  for (const [area, share] of shares)
    if (share >= 0.005) print(`  ${area.padEnd(44)} ${(100 * share).toFixed(1).padStart(5)}%`);
}

/** Uses a quiet environment and default options, so that the duration of a run does not depend on its seed. */
function plansOf(faults: Faults, count: number): readonly StoredPlan[] {
  const plan = {
    format: 1,
    suite: 'bench',
    system: 'paxos',
    systemOptions: {},
    bugs: [],
    cluster: 'sim',
    ownership: OWN_NODES,
    nodes: NODES,
    workload: 'register',
    nemeses: faults === 'none' ? [] : ordinaryNemeses().map(({ name }) => name),
    nemesisTraits: USUAL_TRAITS,
    timeMs: SECONDS * 1000,
    concurrency: CLIENTS,
    rate: RATE,
    callTimeoutMs: 2000,
    livenessBoundMs: 15_000,
    keepData: false,
    command: '',
  } satisfies Omit<StoredPlan, 'seed'>;
  return Array.from({ length: count }, (_, number) => ({ ...plan, seed: number + 1 }));
}

async function speedRow(faults: Faults): Promise<string> {
  await inTurn(plansOf(faults, WARM_UP));
  const measured: { readonly ms: number; readonly operations: number }[] = [];
  for (const plan of plansOf(faults, RUNS)) {
    const before = process.cpuUsage();
    const { ops } = await runInMemory(targetOf(plan), plan, never);
    const { user, system } = process.cpuUsage(before);
    measured.push({
      ms: (user + system) / 1000,
      operations: ops.filter(({ type, process: by }) => type === 'invoke' && typeof by === 'number').length,
    });
  }
  const times = measured.map(({ ms }) => ms).sort((a, b) => a - b);
  const [best, median] = [times[0] ?? NaN, times[times.length >> 1] ?? NaN];
  const operations = measured.reduce((sum, run) => sum + run.operations, 0) / measured.length;
  const timesReal = (ms: number): string => ((SECONDS * 1000) / ms).toFixed(0);
  return [
    faults.padEnd(12),
    operations.toFixed(0).padStart(11),
    best.toFixed(0).padStart(9),
    median.toFixed(0).padStart(11),
    timesReal(best).padStart(23),
    timesReal(median).padStart(8),
  ].join(' ');
}

/** Measures the whole process, including its start and the compilation of hot code. */
async function searchRow(): Promise<string> {
  const args = `test --cluster sim --runs ${SEARCH_RUNS} --seed 1 --jobs 1`;
  const results = await mkdtemp(join(tmpdir(), 'faultline-bench-'));
  try {
    const { exitCode, processorSeconds, megabytes } = await runCommand([...args.split(' '), '--results', results]);
    if (exitCode !== 0) throw new Error(`faultline ${args} ended with exit code ${exitCode}`);
    return `${(SEARCH_RUNS / processorSeconds).toFixed(1)} runs per CPU second and ${megabytes.toFixed(0)} MB: ${args}`;
  } finally {
    await rm(results, { recursive: true, force: true });
  }
}

async function wholeRuns(): Promise<string> {
  const cores = availableParallelism();
  await using pool = new Pool(cores);
  const all = (plans: readonly StoredPlan[]): Promise<unknown> =>
    Promise.all(plans.map((plan) => pool.run(plan, never)));
  await all(plansOf('none', WARM_UP * cores));
  const [begun, before] = [performance.now(), process.cpuUsage()];
  await all(plansOf('none', POOL_RUNS));
  const seconds = (performance.now() - begun) / 1000;
  const { user, system } = process.cpuUsage(before);
  const share = (user + system) / 1e6 / (seconds * cores);
  return (
    `${(POOL_RUNS / seconds).toFixed(1)} complete runs per second on ${cores} cores at ` +
    `${(100 * share).toFixed(0)}% CPU; ${(POOL_RUNS / seconds / share).toFixed(1)} projected for idle cores`
  );
}

async function inTurn(plans: readonly StoredPlan[]): Promise<void> {
  for (const plan of plans) await runInMemory(targetOf(plan), plan, never);
}

const never = new AbortController().signal;
