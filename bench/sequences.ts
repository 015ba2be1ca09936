// Counts the bugs that each sequence of faults finds in a minute: npm run sequences -- SEQUENCE... [--system NAME]
import { program } from 'commander';
import { targetOf } from '../targets/target.js';
import { clusters, systems } from '../runner/registry/built-ins.js';
import { usePlugins } from '../runner/registry/registered.js';
import { planRun } from '../runner/run/plan/plan.js';
import { runInMemory } from '../runner/run/run.js';
import { lookUp } from '../runner/shared/suggest.js';
import type { BugInfo } from '../src/plugin/system.js';

const NODES = 5;
const LOAD_MS = 15_000;
const MINUTE_MS = 60_000;

program
  .name('npm run sequences --')
  .argument('<sequences...>', 'names that --schedule takes')
  .option('--system <name>', 'a system with switchable bugs', 'paxos')
  .option('--plugin <file>', "the system's adapter")
  .option('--cluster <name>', 'sim or local', 'sim')
  .option('--seed <n>', 'the seed of the first run', '1')
  .parse();
const { plugin, seed, ...target } = program.opts<{ system: string; cluster: string; seed: string; plugin?: string }>();
if (plugin !== undefined) await usePlugins([plugin]);

const { signal } = new AbortController();
const host = await lookUp('cluster', target.cluster, clusters).examine({ nodeCount: NODES, signal });
const { bugs: allBugs = [] } = lookUp('system', target.system, systems);
const bugs = allBugs.filter(({ survives, kind }) => survives === undefined && kind === 'safety');

/** Plays a sequence again and again for one run, and returns whether that has exposed the bug. */
async function finds(sequence: string, { name, workloads }: BugInfo, number: number): Promise<boolean> {
  const workload = workloads.slice(0, 1);
  const options = { ...target, nodes: NODES, time: LOAD_MS, schedule: [sequence], bug: [name], workload };
  const opened = targetOf(options);
  const { results } = await runInMemory(opened, planRun(opened, options, Number(seed), number, host), signal);
  return results.verdict === 'invalid' && results.kind === 'safety';
}

for (const sequence of program.args) {
  const found: string[] = [];
  for (const [number, bug] of bugs.entries()) {
    if (await finds(sequence, bug, number)) found.push(bug.name);
  }
  const perMinute = (found.length * MINUTE_MS) / (bugs.length * LOAD_MS);
  const count = `${found.length} of ${bugs.length}, ${perMinute.toFixed(2)} a minute`;
  process.stdout.write(`${sequence}: ${count}: ${found.join(' ')}\n`);
}
