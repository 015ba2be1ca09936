import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../src/index.js';
import { Judge } from './judge.js';
import { budgetOf, expired, within } from '../shared/budget.js';
import { ignoredResults, Objects } from './object-history.js';
import { modelOf } from './models/index.js';
import { type SearchAnswer, type SearchTask, tableOfShared } from './parallel.js';

/** The worker thread of inThreads. It searches objects until none are left. */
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
  let object = -1;
  within(budget, () => {
    for (let at = Atomics.add(next, 0, 1); at < objects.length && !expired(budget); at = Atomics.add(next, 0, 1)) {
      object = objects[at] as number;
      answer({ object, judged: judge.bySearch(histories.history(object)) });
    }
  });
  if (judge.proved !== undefined) answer({ object, judged: judge.proved });
  answer({ done: true });
}

const answer = (message: SearchAnswer): void => parentPort?.postMessage(message);
try {
  work(workerData as SearchTask, answer);
} catch (error) {
  answer({ failed: messageOf(error) });
}
