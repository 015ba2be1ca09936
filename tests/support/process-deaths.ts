// If a test process dies, Vitest says only that it "exited unexpectedly". This says how, for .ci/summary.js to repeat.
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

/** V8 and Node.js explain a crash in such a line, before a long native stack trace. */
const FATAL_LINE = /^.*(Check failed|FATAL ERROR|Fatal JavaScript|Assertion failed|unreachable code).*$/m;

function watch(child: ChildProcess): void {
  if (!child.spawnargs.some((word) => word.endsWith('forks.js'))) return;
  let reason: string | undefined;
  child.stderr?.on('data', (chunk: Buffer) => {
    reason = FATAL_LINE.exec(chunk.toString())?.[0] ?? reason;
  });
  child.once('exit', (code, signal) => {
    // Vitest ends every process that it no longer needs with a signal.
    if (child.killed) return;
    const ending = signal ?? `exit code ${code}`;
    process.stderr.write(`A test process died with ${ending}: ${reason ?? 'it gave no reason'}\n`);
  });
}

function onNewProcess(message: unknown): void {
  const child = (message as { readonly process: ChildProcess }).process;
  child.once('spawn', () => watch(child));
}

export function setup(): () => void {
  subscribe('child_process', onNewProcess);
  return () => void unsubscribe('child_process', onNewProcess);
}
