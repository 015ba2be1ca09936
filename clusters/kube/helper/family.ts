import { readdirSync } from 'node:fs';
import { readOrEmpty, tryOr } from '../../shared/fallback.js';

/** The first number of a field of /proc/PID/status. */
export function statusField(pid: number, field: 'PPid' | 'Uid' | 'Gid'): number {
  return Number(new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(readOrEmpty(`/proc/${pid}/status`))?.[1]);
}

/** The fields of a `stat` file from the third on, which is the state. */
function statOf(folder: string): readonly string[] {
  const stat = readOrEmpty(`${folder}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/**
 * The processes of a container's program, oldest first. Probes and `kubectl exec` run in the same container, but their
 * parent is outside its PID namespace, as is otherwise only that of the first process.
 */
export function familyOf(containerId: string): readonly number[] {
  const all = readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && readOrEmpty(`/proc/${pid}/cgroup`).includes(containerId))
    .map((pid) => ({ pid, stat: statOf(`/proc/${pid}`) }))
    .sort((a, b) => Number(a.stat[19]) - Number(b.stat[19]) || a.pid - b.pid);
  const parents = new Map(all.map(({ pid, stat }) => [pid, Number(stat[1])]));
  const isVisitor = (pid: number): boolean => {
    const parent = parents.get(pid);
    return pid !== all[0]?.pid && parent !== undefined && (parent === 0 || isVisitor(parent));
  };
  return all.filter(({ pid, stat }) => stat[0] !== 'Z' && !isVisitor(pid)).map(({ pid }) => pid);
}

/** Each thread of these processes, with its state, such as `S` or `t`. */
export function threadsOf(pids: readonly number[]): ReadonlyMap<string, string> {
  const threads = pids.flatMap((pid) =>
    tryOr(() => readdirSync(`/proc/${pid}/task`), []).map((id) => [id, statOf(`/proc/${pid}/task/${id}`)[0]] as const),
  );
  return new Map(threads.map(([id, state = '']) => [id, state]));
}
