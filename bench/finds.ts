// Gives each bug of a system default runs, and prints how many find it, how soon, and under how many names:
// npm run finds -- [BUG...]
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { program } from 'commander';
import { execa } from 'execa';
import { decisiveFindings } from '../runner/analysis/results.js';
import { systems } from '../runner/registry/built-ins.js';
import { usePlugins } from '../runner/registry/registered.js';
import { courseOf } from '../runner/run/lives/course.js';
import { readRunHistory } from '../runner/run/read-run.js';
import { lookUp } from '../runner/shared/suggest.js';
import { FILES, RunFolder } from '../runner/store/run-folder.js';
import { runFindings } from '../runner/store/run-findings.js';
import type { BugInfo } from '../src/plugin/system.js';
import { NS_PER_MS } from '../src/time/clock.js';
import { COMMAND } from './whole-process.js';

/** What a run has shown. `seconds` is its load until the first wrong answer, or Infinity if there was none. */
interface Outcome {
  readonly seconds: number;
  readonly names: readonly string[];
}

program
  .name('npm run finds --')
  .argument('[bugs...]', 'a,b switches on two at once; the default is each bug that gives wrong answers')
  .option('--system <name>', 'a system with switchable bugs', 'paxos')
  .option('--plugin <file>', "the system's adapter")
  .option('--option <name=value...>', 'options of the system', [])
  .option('--cluster <name>', 'sim or local', 'sim')
  .option('--seed <n>', 'the seed of the first run', '1')
  .option('--runs <n>', 'the runs for each bug', '1')
  .option('--results <folder>', 'keep the runs in this folder')
  .parse();
const options = program.opts<{
  system: string;
  cluster: string;
  seed: string;
  runs: string;
  option: string[];
  plugin?: string;
  results?: string;
}>();
const { system, cluster, plugin } = options;
if (plugin !== undefined) await usePlugins([plugin]);

const allBugs = lookUp('system', system, systems).bugs ?? [];
const byName = Object.fromEntries(allBugs.map((bug) => [bug.name, bug]));
const cases: readonly (readonly BugInfo[])[] =
  program.args.length > 0
    ? program.args.map((names) => names.split(',').map((name) => lookUp('bug', name, byName)))
    : allBugs.filter(({ survives, kind }) => survives === undefined && kind === 'safety').map((bug) => [bug]);
const target = [
  ['--system', system, '--cluster', cluster, '--nodes', '5', '--schedule', 'mixed'],
  plugin === undefined ? [] : ['--plugin', plugin],
  options.option.flatMap((pair) => ['--option', pair]),
].flat();

async function play(bugs: readonly BugInfo[], seed: number, root: string): Promise<Outcome> {
  const names = bugs.map(({ name }) => name).join();
  const own = ['--bug', names, '--workload', bugs[0]?.workloads[0] ?? '', '--seed', String(seed), '--results', root];
  const { exitCode = Infinity, stderr } = await execa({ reject: false })`node ${COMMAND} test ${target} ${own}`;
  if (exitCode > 2) program.error(stderr);
  const outcome = await outcomeIn(RunFolder.open(realpathSync(join(root, 'latest'))));
  const what = outcome.names.length === 0 ? 'missed' : `${outcome.seconds.toFixed(1)} s\t${outcome.names.join('; ')}`;
  process.stdout.write(`${names}\t${seed}\t${what}\n`);
  return outcome;
}

async function outcomeIn(folder: RunFolder): Promise<Outcome> {
  const results = folder.results();
  if (results.verdict !== 'invalid' || results.kind !== 'safety') return { seconds: Infinity, names: [] };
  const plan = folder.plan();
  const { history } = await readRunHistory(folder.path(FILES.history), plan);
  const { startMs, loadMs } = courseOf(plan, history.notes);
  const proof = history.event(Math.min(...decisiveFindings(results).map(({ ops }) => Math.max(...ops))));
  const ms = proof === undefined ? loadMs : proof.time / NS_PER_MS - startMs;
  const findings = results.lives?.findings ?? runFindings(results)?.slice(0, 1) ?? [];
  return { seconds: ((plan.life?.spentMs ?? 0) + ms) / 1000, names: findings.map(({ name }) => name) };
}

const root = options.results ?? mkdtempSync(join(tmpdir(), 'faultline-finds-'));
const times: number[] = [];
let exact = 0;
for (let run = 0; run < Number(options.runs); run++) {
  for (const bugs of cases) {
    const { seconds, names } = await play(bugs, Number(options.seed) + times.length, root);
    times.push(seconds);
    if (names.length === bugs.length) exact++;
    if (options.results === undefined) rmSync(root, { recursive: true });
  }
}
const median = times.toSorted((a, b) => a - b)[times.length >> 1] ?? Infinity;
process.stdout.write(
  `${times.filter(Number.isFinite).length} of ${times.length} runs found a bug, ` +
    `and ${exact} listed as many findings as there were bugs. ` +
    `The median time was ${median.toFixed(1)} s, with a miss counted as never.\n`,
);
