import { spawn } from 'node:child_process';
import { createReadStream, createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';

/** The cost of one command, including startup, reading and checking. */
export interface WholeProcess {
  readonly exitCode: number;
  readonly seconds: number;
  /** Processor time of all threads. */
  readonly processorSeconds: number;
  /** Peak resident memory, in MB. */
  readonly megabytes: number;
  readonly output: string;
}

const REPORTER = fileURLToPath(new URL('./report-usage.cjs', import.meta.url));
export const COMMAND = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));

/** Runs `faultline` in a child process. The file `input` is piped to it. */
export function runCommand(args: readonly string[], input?: string): Promise<WholeProcess> {
  return runNode([COMMAND, ...args], input);
}

/** Runs Node.js in a child process. */
export function runNode(args: readonly string[], input?: string): Promise<WholeProcess> {
  const begun = performance.now();
  const child = spawn(process.execPath, ['--require', REPORTER, ...args], {
    stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'inherit', 'pipe'],
    // With this variable, Node.js reads certificates for longer than it otherwise takes to start.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined },
  });
  // The command may end before its input does.
  if (input !== undefined && child.stdin !== null) pipeline(createReadStream(input), child.stdin, () => undefined);
  let [output, usage] = ['', ''];
  child.stdout?.on('data', (chunk: Buffer) => (output += chunk.toString()));
  (child.stdio[3] as NodeJS.ReadableStream).on('data', (chunk: Buffer) => (usage += chunk.toString()));
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (exitCode) => {
      // A process that was killed reports nothing.
      const { maxRSS = 0, userCPUTime = 0, systemCPUTime = 0 } = JSON.parse(usage || '{}') as Record<string, number>;
      resolve({
        exitCode: exitCode ?? -1,
        seconds: (performance.now() - begun) / 1000,
        processorSeconds: (userCPUTime + systemCPUTime) / 1e6,
        megabytes: maxRSS / 1024,
        output,
      });
    });
  });
}

/** Writes a history with one event per line. */
export async function writeHistory<Event>(
  ops: Iterable<Event>,
  file: string,
  lineOf: (op: Event) => string = JSON.stringify,
): Promise<void> {
  const out = createWriteStream(file);
  let lines: string[] = [];
  const flush = async (): Promise<void> => {
    if (!out.write(lines.join(''))) await new Promise<void>((resolve) => out.once('drain', () => resolve()));
    lines = [];
  };
  for (const op of ops) {
    lines.push(`${lineOf(op)}\n`);
    if (lines.length === 10_000) await flush();
  }
  await flush();
  await new Promise<void>((resolve) => out.end(() => resolve()));
}

/** A command that takes longer is not repeated. */
const PATIENCE_SECONDS = 10;

/**
 * Returns each command's run with the median processor time. The commands take turns, so that a change in the machine's
 * load affects all alike.
 */
export async function inTurn(rounds: number, runs: readonly (() => Promise<WholeProcess>)[]): Promise<WholeProcess[]> {
  const commands = runs.map((run) => ({ run, done: [] as WholeProcess[] }));
  for (let round = 0; round < rounds; round++)
    for (const { run, done } of commands) if ((done[0]?.seconds ?? 0) < PATIENCE_SECONDS) done.push(await run());
  return commands.map(
    ({ done }) => done.sort((a, b) => a.processorSeconds - b.processorSeconds)[done.length >> 1] as WholeProcess,
  );
}

/** The run with the median processor time. */
export async function median(rounds: number, run: () => Promise<WholeProcess>): Promise<WholeProcess> {
  return (await inTurn(rounds, [run]))[0] as WholeProcess;
}

/** The value of `--name=value` on the benchmark's command line. */
export function optionOf(name: string): string | undefined {
  return process.argv.find((argument) => argument.startsWith(`--${name}=`))?.slice(name.length + 3);
}

/** The verdict of a `check` command, marked with "!" if it is not the expected one. */
export function verdictOf({ exitCode }: WholeProcess, valid: boolean): string {
  const verdict = ['VALID', 'INVALID', 'UNKNOWN'][exitCode] ?? `exit ${exitCode}`;
  return exitCode === (valid ? 0 : 1) ? verdict : `${verdict}!`;
}

export function printProcess(label: string, verdict: string, measured: WholeProcess, more = ''): void {
  const { seconds, processorSeconds, megabytes } = measured;
  process.stdout.write(
    `  ${label.padEnd(66)} ${verdict.padEnd(8)} ${seconds.toFixed(2).padStart(6)} s ` +
      `${processorSeconds.toFixed(3).padStart(6)} s CPU ${megabytes.toFixed(0).padStart(5)} MB${more}\n`,
  );
}
