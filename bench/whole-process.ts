import { spawn } from 'node:child_process';
import { createWriteStream } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Op } from '../src/index.js';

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

const REPORTER = fileURLToPath(new URL('./report-usage.js', import.meta.url));
const COMMAND = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));

/** Runs `faultline` in a child process. */
export function runCommand(args: readonly string[]): Promise<WholeProcess> {
  return runNode([COMMAND, ...args]);
}

/** Runs Node.js in a child process. */
export function runNode(args: readonly string[]): Promise<WholeProcess> {
  const begun = performance.now();
  const child = spawn(process.execPath, ['--import', REPORTER, ...args], {
    stdio: ['ignore', 'pipe', 'inherit', 'pipe'],
    // With this variable, Node.js reads certificates for longer than it otherwise takes to start.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined },
  });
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
export async function writeHistory(
  ops: Iterable<Op>,
  file: string,
  lineOf: (op: Op) => string = JSON.stringify,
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

/** The run with the median elapsed time. */
export async function median(rounds: number, run: () => Promise<WholeProcess>): Promise<WholeProcess> {
  const all: WholeProcess[] = [];
  while (all.length < rounds) all.push(await run());
  return all.sort((a, b) => a.seconds - b.seconds)[rounds >> 1] as WholeProcess;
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
      `${processorSeconds.toFixed(2).padStart(6)} s CPU ${megabytes.toFixed(0).padStart(5)} MB${more}\n`,
  );
}
