import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FILES, RunFolder } from '../runner/store/run-folder.js';
import { showCount } from '../runner/shared/text.js';
import { repeatRun } from './repeat-run.js';
import { inTurn, optionOf, printProcess, runCommand, verdictOf, type WholeProcess } from './whole-process.js';

/** Two hours of a default run. */
const OPERATIONS = 800_000;
const SHORT_RUN = ['--cluster', 'sim', '--nemesis', 'partition,kill,pause', '--time', '20s'];
const LOAD = ['--rate', '1000', '--concurrency', '30'];
/** The model of each workload's history as a file. */
const MODELS: Readonly<Record<string, string>> = { register: 'cas-register', append: 'append-list' };

/**
 * Judges and reports a long run with many faults, and checks its history as a file. The run repeats a short one.
 * `--from=RUN` names a stored run of register, set, queue or list-append to repeat. Other options are `--operations=N`,
 * `--violated`, and `--keep=FOLDER`, which only writes the long run there.
 */
export async function benchLongRun(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    const from = optionOf('from') ?? (await shortRun(folder));
    const isViolated = process.argv.includes('--violated');
    const kept = optionOf('keep');
    const long = kept ?? join(folder, 'long');
    const size = await repeatRun(from, long, { operations: Number(optionOf('operations') ?? OPERATIONS), isViolated });
    process.stdout.write(`A run of ${showCount(size.operations)} operations and ${showCount(size.faults)} faults\n`);
    if (kept !== undefined) return;
    const short = join(folder, 'short');
    await repeatRun(from, short, { operations: 1, isViolated });
    await compare(short, long, !isViolated);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function shortRun(folder: string): Promise<string> {
  const results = join(folder, 'results');
  await runCommand(['test', ...SHORT_RUN, ...LOAD, '--seed', '1', '--results', results]);
  return join(results, 'latest');
}

async function compare(short: string, long: string, isValid: boolean): Promise<void> {
  const runs = [judged(short), judged(long), asFile(short), asFile(long)];
  const measured = await inTurn(3, runs);
  const [shortRun, longRun, shortFile, longFile] = measured as [WholeProcess, WholeProcess, WholeProcess, WholeProcess];
  const reportMegabytes = statSync(join(long, FILES.report)).size / 1e6;
  printProcess('judging and reporting the short run', verdictOf(shortRun, isValid), shortRun);
  printProcess('the long run', verdictOf(longRun, isValid), longRun, `, report ${reportMegabytes.toFixed(1)} MB`);
  printProcess('checking the short history as a file', verdictOf(shortFile, isValid), shortFile);
  printProcess('the long one', verdictOf(longFile, isValid), longFile);

  const time = longRun.processorSeconds / longFile.processorSeconds;
  const growth = longRun.megabytes - shortRun.megabytes;
  const ofFile = (megabytes: number): string => (growth / megabytes).toFixed(1);
  process.stdout.write(
    `  The run takes ${time.toFixed(1)} times the processor time of the file.\n` +
      `  Its memory beyond that of the short run is ${ofFile(longFile.megabytes)} times that of the file, and ` +
      `${ofFile(longFile.megabytes - shortFile.megabytes)} times that beyond the short file.\n`,
  );
}

/** `check` writes the pages only if they are missing. */
function judged(run: string): () => Promise<WholeProcess> {
  return () => {
    for (const name of readdirSync(run)) if (/\.(html|svg)$/.test(name)) rmSync(join(run, name));
    return runCommand(['check', run, '--time-limit', '1h']);
  };
}

function asFile(run: string): () => Promise<WholeProcess> {
  const { workload, promise } = RunFolder.open(run).fullPlan();
  const question = ['--model', MODELS[workload] ?? workload, ...(promise === undefined ? [] : ['--promise', promise])];
  return () => runCommand(['check', join(run, FILES.history), ...question, '--time-limit', '1h']);
}
