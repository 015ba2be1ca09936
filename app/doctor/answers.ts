import { failure, ok, type Finding } from './finding.js';
import type { Trial } from './trial.js';

const SHAPES = 'compare what the operations return with the shapes in faultline reference';

/** What one node has acknowledged the others show, and every answer is one that the workload allows. */
export async function checkAnswers(trial: Trial): Promise<Finding> {
  const refusal = await trial.settle();
  const complaint = refusal === undefined ? await trial.complaint() : undefined;
  if (refusal === undefined && complaint === undefined)
    return ok(
      'answers',
      trial.nodes.length === 1
        ? 'what was written is what is read (there is one node)'
        : 'what was written through one node is read from the others',
    );
  trial.wrong = true;
  if (refusal !== undefined)
    return failure(
      'answers',
      `on healthy nodes ${refusal}`,
      trial.partlyServed ??
        'Can the database hold what the workload writes, as faultline reference shows it, ' +
          'and does every node serve its clients?',
    );
  return failure('answers', complaint ?? '', await remedyOf(trial));
}

async function remedyOf(trial: Trial): Promise<string> {
  if (trial.nodes.length === 1) return `Do they wait until the database is done? If they do, ${SHAPES}.`;
  if (trial.isRegister && !trial.shares)
    return (
      'No node shows what was written through another one. If each is a store of its own, take nodes: 1; ' +
      `otherwise ${SHAPES}.`
    );
  const promise = await trial.concede();
  if (promise !== undefined)
    return (
      `The answers do keep the promise ${promise}. If the replicas may lag behind and promise no more, say so: ` +
      `promise: () => '${promise}'. What follows is judged by that.`
    );
  if (trial.isRegister) return `Not even a weaker promise of faultline reference is kept: ${SHAPES}.`;
  return (
    'If the replicas may lag behind, leave this workload out: only register can be judged by less, with promise: ' +
    `() => 'monotonic-reads'. Otherwise ${SHAPES}.`
  );
}
