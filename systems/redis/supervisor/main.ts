/**
 * Runs several programs as the one program of a node. It writes the files that are missing from the working directory,
 * starts the programs in its own process group, and ends with the first that ends, or with its standard input. What
 * signals the group signals them all.
 */
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';

/** Its only argument, as JSON. */
export interface Supervised {
  /** By name: what a file begins as, if it is not there. */
  readonly files: Readonly<Record<string, string>>;
  readonly programs: readonly (readonly [string, ...string[]])[];
}

/** How long the other programs may take to end when one has. */
const END_MS = 1000;

const { files, programs } = JSON.parse(process.argv[2] ?? '{}') as Supervised;
for (const [name, text] of Object.entries(files)) if (!existsSync(name)) writeFileSync(name, text);

const children = programs.map(([file, ...args]) => {
  const child = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  child.on('error', (error) => end(127, `${file} cannot be started: ${error.message}`));
  child.on('exit', (code, signal) => end(code ?? 1, `${file} has ended: ${signal ?? `exit code ${code}`}`));
  return child;
});
let left = programs.length;
for (const child of children) child.on('close', () => --left === 0 && process.exit());

process.on('SIGTERM', () => end(0, 'told to end'));
process.stdin.on('end', () => end(0, 'standard input has ended')).resume();

let ending = false;

function end(code: number, why: string): void {
  if (ending) return;
  ending = true;
  process.exitCode = code;
  process.stdout.write(`supervisor: ${why}\n`);
  for (const child of children) child.kill('SIGTERM');
  setTimeout(() => {
    for (const child of children) child.kill('SIGKILL');
    process.exit();
  }, END_MS).unref();
}
