// Gives each bug of a system default runs, and prints how many find it and how soon: npm run finds -- [BUG...]
import { program } from 'commander';
import { targetOf } from '../targets/target.js';
import type { Target } from '../runner/run/target.js';
import { History } from '../src/history/history.js';
import { decisiveFindings } from '../runner/analysis/results.js';
import { clusters, systems } from '../runner/registry/built-ins.js';
import { usePlugins } from '../runner/registry/registered.js';
import { checkedParts } from '../runner/run/controller/record-task.js';
import { SimulatedJudge } from '../runner/run/judge/simulated-judge.js';
import { judgeRun } from '../runner/run/judge/judge.js';
import { planRun } from '../runner/run/plan/plan.js';
import { recordRun } from '../runner/run/record/record.js';
import { runInMemory, type MemoryRun } from '../runner/run/run.js';
import { lookUp } from '../runner/shared/suggest.js';
import type { StoredPlan } from '../runner/store/schema.js';
import { phaseStart, roundStartNote } from '../src/history/notes.js';
import type { Op } from '../src/history/op.js';
import type { BugInfo } from '../src/plugin/system.js';

const NODES = 5;
const NS_PER_SECOND = 1e9;

type Ran = Pick<MemoryRun, 'ops' | 'results'>;

program
  .name('npm run finds --')
  .argument('[bugs...]', 'the default is every bug that gives wrong answers')
  .option('--system <name>', 'a system with switchable bugs', 'paxos')
  .option('--plugin <file>', "the system's adapter")
  .option('--option <name=value...>', 'options of the system', [])
  .option('--cluster <name>', 'sim or local', 'sim')
  .option('--seed <n>', 'the seed of the first run', '1')
  .option('--runs <n>', 'the runs for each bug', '1')
  .parse();
const {
  plugin,
  seed,
  runs,
  option: pairs,
  ...target
} = program.opts<{
  system: string;
  cluster: string;
  seed: string;
  runs: string;
  option: string[];
  plugin?: string;
}>();
if (plugin !== undefined) await usePlugins([plugin]);

const option = Object.fromEntries(pairs.map((pair) => pair.split('=') as [string, string]));
const { signal } = new AbortController();
const provider = lookUp('cluster', target.cluster, clusters);
const host = await provider.examine({ nodeCount: NODES, signal });
const bugs = lookUp('system', target.system, systems).bugs?.filter(isWanted) ?? [];

function isWanted({ name, survives, kind }: BugInfo): boolean {
  if (program.args.length > 0) return program.args.includes(name);
  return survives === undefined && kind === 'safety';
}

/** Simulates a run that ends at its first violation, as a real one does. */
async function simulate(opened: Target, plan: StoredPlan): Promise<Ran> {
  const ops: Op[] = [];
  const parts = { ...checkedParts(opened, plan), interim: new SimulatedJudge(opened, plan) };
  const outcome = await recordRun(plan, parts, { runId: 'sim', runDir: '/run', event: (op) => ops.push(op) }, signal);
  return { ops, results: await judgeRun(opened, plan, History.from(ops), { ...outcome, runId: 'sim', durationMs: 0 }) };
}

/** Returns the seconds of load until the first wrong answer, or Infinity if there was none. */
async function timeToFind({ name, workloads }: BugInfo, runSeed: number): Promise<number> {
  const options = {
    ...target,
    option,
    nodes: NODES,
    schedule: ['mixed'],
    bug: [name],
    workload: workloads.slice(0, 1),
  };
  const opened = targetOf(options);
  const plan = planRun(opened, options, runSeed, 0, host);
  const { ops, results } = await (provider.virtual === undefined
    ? runInMemory(opened, plan, signal)
    : simulate(opened, plan));
  const findings = results.verdict === 'invalid' && results.kind === 'safety' ? decisiveFindings(results) : [];
  const proof = ops[Math.min(...findings.map((finding) => Math.max(...finding.ops)))];
  const end = proof ?? phaseStart(ops, 'heal');
  const seconds = ((end?.time ?? 0) - (phaseStart(ops, 'load')?.time ?? 0)) / NS_PER_SECOND;
  const round = ops
    .slice(0, end?.index)
    .flatMap((op) => roundStartNote(op) ?? [])
    .at(-1);
  const outcome = findings.length === 0 ? 'missed' : `found in ${round?.sequence ?? 'calm'}`;
  process.stdout.write(`${name}\t${runSeed}\t${seconds.toFixed(1)} s\t${outcome}\n`);
  return findings.length === 0 ? Infinity : seconds;
}

const times: number[] = [];
for (let run = 0; run < Number(runs); run++) {
  for (const bug of bugs) times.push(await timeToFind(bug, Number(seed) + times.length));
}
const median = times.toSorted((a, b) => a - b)[times.length >> 1] ?? Infinity;
const count = `${times.filter(Number.isFinite).length} of ${times.length} runs found their bug`;
process.stdout.write(`${count}. The median time was ${median.toFixed(1)} s, with a miss counted as never.\n`);
