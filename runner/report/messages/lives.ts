import type { TracedState } from '../../../src/history/trace.js';
import type { Window } from './window.js';

/** An interval in which a node's process state and role stay the same. */
export interface Life {
  readonly node: string;
  readonly fromNs: number;
  readonly toNs: number;
  /** `running`, `paused`, `stopped`. */
  readonly process: string;
  /** The system's own name for the role. Empty if it reported none. */
  readonly role: string;
  /** Describes the change at `fromNs`. Empty for the state at the start of the window. */
  readonly news: string;
  /** Whether that change concerns the process or the leadership. */
  readonly major: boolean;
}

/** The role of a node that still acts as leader while a more recently elected one does too. */
export const OLD_LEADER = 'old leader';

/** Whether a node is running and acts as leader, rightly or not. */
export function isLeading({ process, role }: Pick<Life, 'process' | 'role'>): boolean {
  return process === 'running' && (role === 'leader' || role === OLD_LEADER);
}

/** The state of a node in a word. A node that is not running has no role. */
export function stateText({ process, role }: Life): string {
  return process === 'running' && role !== '' ? role : process;
}

/** Adds state changes so that only the most recently elected of several leaders is called `leader`. */
export function markOldLeaders(states: readonly TracedState[]): readonly TracedState[] {
  let leaders: readonly string[] = [];
  return states.flatMap((state) => {
    if (state.aspect === 'process' && state.value !== 'stopped') return [state];
    const previous = leaders.at(-1);
    leaders = [...leaders.filter((node) => node !== state.node), ...(state.value === 'leader' ? [state.node] : [])];
    const [node, value] = state.value === 'leader' ? [previous, OLD_LEADER] : [leaders.at(-1), 'leader'];
    if (node === undefined || previous === leaders.at(-1)) return [state];
    return [state, { ...state, aspect: 'role' as const, node, value }];
  });
}

/** The states of a node within a window, in order and without gaps. `states` covers the whole run, in time order. */
export function livesOf(states: readonly TracedState[], node: string, { fromNs, toNs }: Window): readonly Life[] {
  const past: Life[] = [];
  let now: Life = { node, fromNs, toNs, process: 'running', role: '', news: '', major: false };
  for (const { aspect, value, atNs } of states.filter((state) => state.node === node && state.atNs <= toNs)) {
    if (now[aspect] === value) continue;
    if (atNs > now.fromNs) {
      past.push({ ...now, toNs: atNs });
      now = { ...now, fromNs: atNs, news: '', major: false };
    }
    const isInitial = atNs < fromNs || (atNs === fromNs && now[aspect] === '');
    const major: boolean = now.major || aspect === 'process' || value === 'leader' || isLeading(now);
    // A role ends with its process.
    now = { ...now, role: value === 'stopped' ? '' : now.role, [aspect]: value };
    if (!isInitial) now = { ...now, major, news: now.news === '' ? value : `${now.news}, ${value}` };
  }
  return [...past, now];
}
