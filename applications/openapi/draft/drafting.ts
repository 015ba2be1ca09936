/** What the stages of a draft share. */
import type { Operation } from '../document/types.js';
import type { Knowledge } from './guess/scope.js';
import type { Run } from './plan/round.js';
import { type Reason, Setback } from './plan/setback.js';
import type { Route } from './routes.js';

/** An operation may be tried in several roles. The reason that comes first here says the most about it. */
const MOST_TELLING: readonly Reason[] = [
  'logout',
  'stop',
  'unwanted',
  'unsteady',
  'unsupported',
  'refused',
  'unseen',
  'lost',
  'cut',
];

export class Drafting {
  readonly setbacks = new Map<Operation, Setback>();

  constructor(
    /** The operations that may be sent. */
    readonly routes: readonly Route[],
    readonly run: Run,
    readonly knowledge: Knowledge,
    readonly progress: (text: string) => void,
  ) {}

  note(operation: Operation, setback: Setback): void {
    const rankOf = ({ reason }: Setback): number => MOST_TELLING.toReversed().indexOf(reason);
    const known = this.setbacks.get(operation);
    if (known === undefined || rankOf(setback) > rankOf(known)) this.setbacks.set(operation, setback);
  }

  /** Every probe begins with this. */
  checkBounds(): void {
    if (this.run.server.isSpent) throw new Setback('cut');
  }
}

const AT_ONCE = 3;

/** Works on a few items at once, and returns the results in their order. */
export async function mapSideBySide<T, Result>(
  items: readonly T[],
  work: (item: T) => Promise<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  const waiting = [...items.entries()];
  const worker = async (): Promise<void> => {
    try {
      for (let entry = waiting.shift(); entry !== undefined; entry = waiting.shift())
        results[entry[0]] = await work(entry[1]);
    } finally {
      // After an error, the others begin nothing new.
      waiting.length = 0;
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
  return results;
}
