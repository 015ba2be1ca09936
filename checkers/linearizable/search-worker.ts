import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../src/internal.js';
import { Judge, type Inquiry } from './judge.js';
import { budgetOf, expired, within } from '../shared/budget.js';
import { ignoredResults, Objects } from './object-history.js';
import { modelOf } from './models/index.js';
import { type SearchAnswer, type SearchTask, tableOfShared } from './parallel.js';
import { Searches } from './searches.js';

/** The worker thread of inThreads. It takes objects until none are left, and searches them in turns. */
function work(
  { table: shared, model: name, options, objects, next }: SearchTask,
  answer: (answer: SearchAnswer) => void,
): void {
  const table = tableOfShared(shared);
  const model = modelOf(name);
  const results = options.results ?? 'judge';
  const histories = new Objects(table, results, ignoredResults(model, results));
  const budget = budgetOf(options);
  const judge = new Judge(table, model, options, budget);
  const searches = new Searches<Inquiry & { readonly object: number }>(judge, budget);
  function* inquiries() {
    for (let at = Atomics.add(next, 0, 1); at < objects.length && !expired(budget); at = Atomics.add(next, 0, 1)) {
      const object = objects[at] as number;
      yield { object, history: histories.history(object) };
    }
  }
  within(budget, () => searches.run(inquiries(), objects.length, (judged, { object }) => answer({ object, judged })));
  if (judge.proved !== undefined && searches.current !== undefined)
    answer({ object: searches.current.object, judged: judge.proved });
  for (const [{ object }, judged] of searches.waiting) answer({ object, judged });
  answer({ done: true });
}

const answer = (message: SearchAnswer): void => parentPort?.postMessage(message);
try {
  work(workerData as SearchTask, answer);
} catch (error) {
  answer({ failed: messageOf(error) });
}
