/** How far each test has got in the load, and whose turn is next. */
import type { Test } from '../file.js';
import type { Explorer } from './explorer.js';
import type { Script } from './script.js';

export interface Standing {
  readonly test: Test;
  /** Chooses the rounds of a test without rules. Those of other tests are drawn at random. */
  readonly explorer: Explorer | undefined;
  playing: number;
  played: number;
  /** The sum of what its rounds have cost. */
  spent: number;
  /** The smallest script that has failed, and how many smaller ones have passed since. */
  smallest?: Script;
  passed: number;
  /** The median length of a call in its latest round, and in its quickest. */
  recentNs: number;
  quickestNs?: number;
  /** For each action that has succeeded, the fewest actions that had succeeded before it in its round. */
  readonly paths: Map<string, readonly string[]>;
}

type Load = Pick<Standing, 'playing' | 'played'>;

/** A test whose rounds take a hundred times as long gets a tenth as many. With equal time, it might get no race. */
export function costOf(roundMs: number): number {
  return Math.sqrt(roundMs);
}

/** The test with the fewest rounds going on. Those without rules pool their turns. */
export function nextOf(standings: readonly Standing[], isCalm: boolean): Standing | undefined {
  const byLoad = (a: Load, b: Load): number => a.playing - b.playing || a.played - b.played;
  const [ruled] = standings.filter(({ explorer }) => explorer === undefined).sort(byLoad);
  const compared = standings.filter(({ explorer }) => explorer !== undefined);
  const [likeliest] = compared.sort(isCalm ? byLikelihood : byLoad);
  if (ruled === undefined || likeliest === undefined) return ruled ?? likeliest;
  const meanOf = (name: keyof Load): number => compared.reduce((sum, one) => sum + one[name], 0) / compared.length;
  return byLoad(ruled, { playing: meanOf('playing'), played: meanOf('played') }) <= 0 ? ruled : likeliest;
}

/** Until their likeliest scenarios are played, the tests take turns, so that a slow one cannot hold up the rest. */
function byLikelihood(a: Standing, b: Standing): number {
  const rankOf = ({ explorer }: Standing): number => (explorer?.hasTriedLittle === false ? explorer.rank : 0);
  const shareOf = ({ test, spent }: Standing): number => spent / Object.keys(test.actions).length;
  return rankOf(a) - rankOf(b) || shareOf(a) - shareOf(b);
}
