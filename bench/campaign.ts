import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { QueueServer, serverObstacle } from '../commands/batch/testing/queue-server.js';
import { COMMAND, optionOf } from './whole-process.js';

const RUNS = 2048;
const SHARDS = 4;
const SAMPLE_MS = 50;
const TICKS_PER_SECOND = 100;
const SEARCH = 'test --suite bench.suite.yaml --seed 1 --keep-going --json';

interface Cost {
  /** The processor time of a command and all of its child processes. */
  readonly seconds: number;
  /** The part that the command's own process used. */
  readonly withoutChildren: number;
  readonly operations: number;
}
type Run = (line: string) => Promise<Cost>;

/**
 * Compares the processor time of one search of the Paxos service on one machine, in shards and through a queue. Each
 * way has four threads in all, because every thread compiles the simulation for itself. All three run at the same time,
 * so that a change in the machine's speed affects them alike. `--runs=N` sets the size.
 */
export async function benchCampaign(): Promise<void> {
  if (!existsSync('/proc/thread-self/children')) return print('campaign: skipped, needs the /proc of Linux');
  const runs = Number(optionOf('runs') ?? RUNS);
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  const run: Run = (line) => measure(line, folder);
  try {
    const suite = `name: bench\nentries: [{ name: paxos, cluster: sim, runs: ${runs} }]\n`;
    writeFileSync(join(folder, 'bench.suite.yaml'), suite);
    print(`a search of ${runs} simulated runs of Paxos; processor time, and its ratio to that of one machine`);
    const startUp = await run(`${SEARCH} --jobs 2 --runs 2 --results start-up`);
    const [alone, shards, queue] = await Promise.all([
      run(`${SEARCH} --jobs ${SHARDS} --results alone`),
      inShards(run),
      throughQueue(run),
    ]);
    const row = (label: string, seconds: number): void =>
      print(`  ${label.padEnd(52)} ${seconds.toFixed(1).padStart(7)} s ${(seconds / alone.seconds).toFixed(3)}`);
    const table = (title: string, parts: Readonly<Record<string, Cost>>): void => {
      const sum = (what: keyof Cost): number => Object.values(parts).reduce((all, part) => all + part[what], 0);
      if (sum('operations') !== alone.operations) throw new Error(`${title}: the search differs from one machine's`);
      row(title, sum('seconds'));
      for (const [label, { seconds }] of Object.entries(parts)) row(`  ${label}`, seconds);
      if (parts === queue) row('  of all that, outside the searching processes', sum('withoutChildren'));
    };
    row('one machine', alone.seconds);
    table(`${SHARDS} shards`, shards);
    if (typeof queue === 'string') print(`  through a queue: skipped, ${queue}`);
    else table('through a queue', queue);
    row('start-up: the same command with two runs', startUp.seconds);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function inShards(run: Run): Promise<Record<string, Cost>> {
  const parts = Array.from({ length: SHARDS }, async (_, i) => {
    const cost = await run(`${SEARCH} --jobs 1 --shard ${i + 1}/${SHARDS} --results shard-${i + 1}`);
    return [`shard ${i + 1}`, cost] as const;
  });
  return Object.fromEntries(await Promise.all(parts));
}

/** Returns the costs, or what this machine lacks. */
async function throughQueue(run: Run): Promise<Record<string, Cost> | string> {
  const obstacle = serverObstacle('Redis');
  if (obstacle !== undefined) return obstacle;
  await using server = await QueueServer.create('Redis');
  await server.startEmpty();
  const [campaign, worker] = await Promise.all([
    run(`${SEARCH} --jobs ${SHARDS / 2} --queue ${server.url} --results queue`),
    run(`worker --jobs ${SHARDS / 2} --queue ${server.url} --idle 15s`),
  ]);
  const seconds = sample(server.pid, new Map());
  return { campaign, worker, Redis: { seconds, withoutChildren: seconds, operations: 0 } };
}

/** Samples the processes while they run, because the system reports no time for a child that is not reaped. */
async function measure(line: string, cwd: string): Promise<Cost> {
  const env = { NODE_EXTRA_CA_CERTS: undefined, FAULTLINE_QUEUE: undefined };
  const command = execa(process.execPath, [COMMAND, ...line.split(' ')], { cwd, env, lines: true });
  const seen = new Map<number, number>();
  let seconds = 0;
  const timer = setInterval(() => (seconds = sample(command.pid, seen)), SAMPLE_MS);
  const { stdout } = await command.finally(() => clearInterval(timer));
  const closing = JSON.parse(stdout.at(-1) ?? '{}') as { runs?: { search: { operations: number } }[] };
  const withoutChildren = seen.get(Number(command.pid)) ?? 0;
  return { seconds, withoutChildren, operations: closing.runs?.[0]?.search.operations ?? 0 };
}

/** Notes the processor time of a process and all below it in `seen`, and returns the total of all ever seen. */
function sample(pid: number | undefined, seen: Map<number, number>): number {
  try {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /, '')
      .split(' ')
      .slice(11);
    seen.set(Number(pid), (Number(user) + Number(system)) / TICKS_PER_SECOND);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
    for (const child of children.match(/\d+/g) ?? []) sample(Number(child), seen);
  } catch {
    // It has just ended.
  }
  return [...seen.values()].reduce((sum, seconds) => sum + seconds, 0);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
