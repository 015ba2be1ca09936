import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { FaultlineError } from '../../../src/internal.js';
import { readOrEmpty } from '../fallback.js';
import { parseMessage } from '../helpers/requests.js';
import { findProcess } from './process-table.js';

/** The ledger in the run's private folder. A JSON line is appended for each resource when it is created. */
export const LEDGER_FILE = 'resources.ndjson';

/** The variables by which `clean` identifies the processes of a run. */
export const RUN_VARIABLE = 'FAULTLINE_RUN';
export const NODE_VARIABLE = 'FAULTLINE_NODE';
/** `<pid>:<startTicks>` of the controller. */
export const CONTROLLER_VARIABLE = 'FAULTLINE_CONTROLLER';
/** The controller's working directory. */
export const FOLDER_VARIABLE = 'FAULTLINE_STARTED_IN';
/** Set in a run's namespaces: `<pid>:<startTicks>` of the process outside that started them. */
export const INSIDE_VARIABLE = 'FAULTLINE_INSIDE';
/** Set in the process that holds a node's namespaces: the absolute path of the run's private folder. */
export const HOLDER_VARIABLE = 'FAULTLINE_HOLDER';

const processName = { pid: z.int().positive(), startTicks: z.string() };

const resourceSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('controller'), runId: z.string(), ...processName }),
  z.object({
    kind: z.literal('process'),
    runId: z.string(),
    node: z.string(),
    pgid: z.int().positive(),
    argv: z.array(z.string()),
    ...processName,
  }),
]);

/** A ledger entry: the controller's process or a node's process group. */
export type Resource = z.infer<typeof resourceSchema>;

/** Identifies a process uniquely. PIDs are reused, but not with the same start time. */
export interface ProcessName {
  readonly pid: number;
  readonly startTicks: string;
}

/** The process that started the namespaces in which this one runs, if any. */
function outerName(): ProcessName | undefined {
  return parseName(process.env[INSIDE_VARIABLE] ?? '');
}

/** This process. In a run's namespaces, whose PIDs mean nothing outside, the outer process stands in for it. */
export function selfName(): ProcessName {
  return outerName() ?? { pid: process.pid, startTicks: findProcess(process.pid)?.startTicks ?? '' };
}

/** The variables that mark a process as belonging to a node of this controller's run. */
export function marksOf(runId: string, node: string): Readonly<Record<string, string>> {
  return {
    [RUN_VARIABLE]: runId,
    [NODE_VARIABLE]: node,
    [CONTROLLER_VARIABLE]: formatName(selfName()),
    [FOLDER_VARIABLE]: process.cwd(),
  };
}

/** Whether a process with this PID and start time is alive. */
export function isAlive(name: ProcessName): boolean {
  const found = findProcess(name.pid);
  return found !== undefined && found.state !== 'dead' && found.startTicks === name.startTicks;
}

export function formatName(name: ProcessName): string {
  return `${name.pid}:${name.startTicks}`;
}

/** The inverse of `formatName`. Returns undefined for malformed text. */
export function parseName(text: string): ProcessName | undefined {
  const [, pid, startTicks] = /^(\d+):(.+)$/.exec(text) ?? [];
  return pid === undefined || startTicks === undefined ? undefined : { pid: Number(pid), startTicks };
}

/**
 * Appends a resource to the ledger synchronously. Processes in a run's namespaces are omitted: they end with the run,
 * and outside their PIDs belong to other processes. Throws FaultlineError `ledger`.
 */
export function noteResource(runDir: string, resource: Resource): void {
  if (resource.kind === 'process' && outerName() !== undefined) return;
  const path = join(runDir, LEDGER_FILE);
  // A program's arguments may hold secrets, and nothing needs them.
  const entry = resource.kind === 'process' ? { ...resource, argv: resource.argv.slice(0, 1) } : resource;
  try {
    appendFileSync(path, `${JSON.stringify(entry)}\n`);
  } catch (cause) {
    throw new FaultlineError('ledger', `cannot write ${path}: ${(cause as Error).message}`, {
      hint: 'Free some space, or set TMPDIR to a writable folder.',
      cause,
    });
  }
}

/** Reads a ledger, skipping truncated and unknown lines. A missing file counts as empty. */
export function readLedger(path: string): readonly Resource[] {
  const lines = readOrEmpty(path).split('\n');
  return lines.flatMap((line) => {
    const parsed = resourceSchema.safeParse(parseMessage(line));
    return parsed.success ? [parsed.data] : [];
  });
}
