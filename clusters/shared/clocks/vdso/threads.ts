import { readdirSync, readFileSync } from 'node:fs';

/** Where a thread stands: the addresses of its next instruction and of the top of its stack. */
export interface Stand {
  readonly instruction: number;
  readonly stack: number;
}

/**
 * Where the threads of a process stand that has been stopped or frozen, of which the kernel is told by
 * `/proc/<pid>/task/<tid>/syscall` (proc(5)); undefined while one of them is still running. Throws what the file system
 * does if they are not ours to look at.
 */
export function standsOf(pid: number): readonly Stand[] | undefined {
  const stands: Stand[] = [];
  for (const thread of threadsOf(pid)) {
    const said = readThread(`${thread}/syscall`);
    if (said === undefined) continue;
    if (said === 'running') return undefined;
    const [stack, instruction] = said.split(' ').slice(-2).map(Number);
    if (instruction !== undefined && stack !== undefined) stands.push({ instruction, stack });
  }
  return stands;
}

/**
 * Whether a stop of the process has begun: a thread is stopped. Then the others that are in the kernel, even if they
 * wait for a disk there, stop before they come back from it.
 */
export function stopHasBegun(pid: number): boolean {
  return threadsOf(pid).some((thread) => {
    const stat = readThread(`${thread}/stat`) ?? '';
    return /^[Tt]/.test(stat.slice(stat.lastIndexOf(')') + 2));
  });
}

/** Their folders; none of a process that is gone. */
function threadsOf(pid: number): readonly string[] {
  return ifThere(() => readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`)) ?? [];
}

/** What a file of a thread says; undefined if that is gone. */
function readThread(path: string): string | undefined {
  return ifThere(() => readFileSync(path, 'utf8').trim()) || undefined;
}

function ifThere<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
