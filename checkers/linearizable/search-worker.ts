import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../src/index.js';
import { Judge } from './judge.js';
import { budgetOf } from '../shared/budget.js';
import { ignoredResults, objectsOf } from './object-history.js';
import { modelOf } from './models/index.js';
import { type SearchAnswer, type SearchTask, tableOfShared } from './parallel.js';

/** The worker thread of checkInParallel. It searches objects until none are left. */
function work(
  { table: shared, model: name, options, objects, next }: SearchTask,
  answer: (answer: SearchAnswer) => void,
): void {
  const table = tableOfShared(shared);
  const model = modelOf(name);
  const results = options.results ?? 'judge';
  const histories = objectsOf(table, results, ignoredResults(model, results));
  const judge = new Judge(table, model, options, budgetOf(options));
  for (let at = Atomics.add(next, 0, 1); at < objects.length; at = Atomics.add(next, 0, 1)) {
    const object = objects[at] as number;
    const history = histories[object];
    if (history !== undefined) answer({ object, judged: judge.bySearch(history) });
  }
  answer({ done: true });
}

const answer = (message: SearchAnswer): void => parentPort?.postMessage(message);
try {
  work(workerData as SearchTask, answer);
} catch (error) {
  answer({ failed: messageOf(error) });
}
