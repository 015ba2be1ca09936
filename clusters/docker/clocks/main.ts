import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { FaultlineError, messageOf, realClock } from '../../../src/index.js';
import { ProcessClocks } from '../../shared/clocks/vdso/process-clocks.js';
import { Intake } from '../../shared/helpers/requests.js';
import { clocksRequestSchema, type ClocksRequest, type ClocksState } from './clock-requests.js';

/**
 * The program in a container that joins the process namespace of a node's program, to move the clocks there that
 * libfaketime does not reach. It ends with its standard input, and with the program: the kernel ends everything in a
 * namespace whose first process is gone.
 */
function main(): void {
  const clocks = new ProcessClocks();
  const intake = new Intake();
  process.stdout.on('error', () => undefined);
  createInterface({ input: process.stdin })
    .on('line', (line) => {
      if (intake.takes(line)) process.stdout.write(`${JSON.stringify(answer(clocks, line))}\n`);
    })
    .on('close', () => process.exit(0));
}

function answer(clocks: ProcessClocks, line: string): unknown {
  let id: unknown;
  try {
    const message = JSON.parse(line) as { readonly id?: unknown };
    id = message.id;
    return { id, ok: true, result: perform(clocks, clocksRequestSchema.parse(message)) };
  } catch (error) {
    return {
      id,
      ok: false,
      error: { code: error instanceof FaultlineError ? error.code : 'clocks', message: messageOf(error), ours: true },
    };
  }
}

function perform(clocks: ProcessClocks, request: ClocksRequest): ClocksState | number | null {
  switch (request.op) {
    case 'ping':
      return null;
    case 'read': {
      clocks.look(programs());
      const offsetMs = clocks.offsetMs();
      return offsetMs === undefined ? null : realClock().wallMs() + offsetMs;
    }
    case 'set':
      if (request.offsetMs !== undefined) clocks.set(request.offsetMs);
      return look(clocks);
    case 'replace':
      for (const clock of clocks.missing().values()) clock.replace(request.offsetMs);
      return look(clocks);
  }
}

function look(clocks: ProcessClocks): ClocksState {
  // The engine's own process, which has not become the program yet.
  if (read('/proc/1/comm').startsWith('runc')) return 'starting';
  clocks.look(programs());
  return clocks.offsetMs() === undefined ? 'reached' : clocks.isComplete ? 'set' : 'missing';
}

/** The processes of the first one's container: others have joined it, like this one. */
function programs(): readonly number[] {
  const container = read('/proc/1/cgroup');
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && read(`/proc/${pid}/cgroup`) === container);
}

/** Nothing of a process that is gone. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

main();
