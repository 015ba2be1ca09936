import { readdirSync } from 'node:fs';
import { FaultlineError, messageOf, realClock } from '../../../src/internal.js';
import { seenClocks } from '../../shared/clocks/seen-clocks.js';
import { ProcessClocks } from '../../shared/clocks/vdso/process-clocks.js';
import { readOrEmpty } from '../../shared/fallback.js';
import { dispatcher, serveStandardInput, type Failure } from '../../shared/helpers/requests.js';
import { CLOCK_REQUESTS, type ClocksState } from './clock-requests.js';

/**
 * Sets the clocks that libfaketime does not reach, from a container that joins the process namespace of a node's
 * program. Exits when its standard input closes or the program exits: the kernel kills everything in a namespace whose
 * first process is gone.
 */
function main(): void {
  const clocks = new ProcessClocks();
  const perform = dispatcher(CLOCK_REQUESTS, {
    set: ({ offsetMs }) => {
      // Look first: a process that was forked since the last request has inherited the old offset.
      const state = look(clocks);
      if (offsetMs !== undefined) clocks.set(offsetMs);
      return state;
    },
    replace: ({ offsetMs }) => {
      for (const clock of clocks.missing().values()) clock.replace(offsetMs);
      return look(clocks);
    },
    read: () => {
      clocks.look(programs());
      const offsetMs = clocks.offsetMs();
      return offsetMs === undefined ? undefined : realClock().wallMs() + offsetMs;
    },
    seenClocks: () => seenClocks(programs()),
  });
  serveStandardInput(perform, describeFailure).on('close', () => process.exit(0));
}

function describeFailure(error: unknown): Failure {
  return { code: error instanceof FaultlineError ? error.code : 'clocks', message: messageOf(error), ours: true };
}

function look(clocks: ProcessClocks): ClocksState {
  // The engine's launcher has not executed the program yet.
  if (readOrEmpty('/proc/1/comm').startsWith('runc')) return 'starting';
  clocks.look(programs());
  if (clocks.offsetMs() !== undefined) return clocks.isComplete ? 'set' : 'missing';
  return clocks.isPreloaded ? 'reached' : 'starting';
}

/** PID 1 and its descendants. Health checks and other containers, including this one, share the namespace. */
function programs(): readonly number[] {
  const container = readOrEmpty('/proc/1/cgroup');
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && readOrEmpty(`/proc/${pid}/cgroup`) === container && descendsFromFirst(pid));
}

function descendsFromFirst(pid: number): boolean {
  return pid > 1
    ? descendsFromFirst(Number(/^PPid:\s*(\d+)/m.exec(readOrEmpty(`/proc/${pid}/status`))?.[1]))
    : pid === 1;
}

/** Takes back an offset that another helper has set. */
function reset(): void {
  const clocks = new ProcessClocks();
  // A process that is forked during the first pass may inherit the offset.
  for (let pass = 0; pass < 2; pass++) {
    clocks.look(programs());
    clocks.set(0);
  }
}

if (process.argv[2] === '--reset') reset();
else main();
