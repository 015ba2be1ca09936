import { formatDuration, unstretched, type Trial, type TrialCall } from '../../src/internal.js';
import { A, B, C } from '../shared/trial.js';

/** The final phase waits for one redelivery, and needs time for its other calls. */
const SHARE_OF_BOUND = 1 / 2;
const HANDLES =
  'ack gets the element as a number. If dequeue keeps its handle in a Map, use Number(...) as the key there too.';

/**
 * Acknowledges one message, drains a second and abandons a third. Once the third is back, the others would be back too
 * if they had not been acknowledged, so nothing depends on how fast the broker is.
 */
export async function examineAcks(trial: Trial): Promise<void> {
  const { livenessBoundMs = 15_000 } = trial.run;
  if (!trial.has('ack') && trial.has('nack')) throw trial.mistake('it has nack but no ack', 'Add ack(db, key, value).');
  if (!trial.has('ack')) return;
  const key = trial.newKey();
  const seen = new Set<unknown>();
  const takes = async (call: TrialCall, f: string, expected?: number): Promise<boolean> => {
    const taken = [await call(f, key)].flat();
    if (taken.includes(A) && seen.has(A))
      throw trial.setback('ack has no effect: the message came again after it was acknowledged', HANDLES);
    if (taken.includes(B) && seen.has(B))
      throw trial.setback('drain does not acknowledge: its message came again', 'Acknowledge all that drain returns.');
    for (const element of taken) seen.add(element);
    return taken.includes(expected);
  };
  const pass = async (call: TrialCall, f: string, element: number): Promise<void> => {
    await call('enqueue', key, element);
    if (await trial.until(() => takes(call, f, element))) return;
    const hint = `It must take from the queue named by key, and return the element. ${seen.has(A) ? HANDLES : ''}`;
    throw trial.setback(`${f} did not return ${element} after it was enqueued`, hint.trim());
  };
  await trial.withClient(async (call) => {
    await pass(call, 'dequeue', A);
    await call('ack', key, A).catch((error: unknown) => {
      const isMissing = error instanceof Error && /\b(undefined|null)\b/.test(error.message);
      throw isMissing ? trial.mistake(error.message, HANDLES) : error;
    });
    await pass(call, 'drain', B);
    await pass(call, 'dequeue', C);
  });
  await trial.withClient(async (call) => {
    const limitMs = Math.round(livenessBoundMs * SHARE_OF_BOUND);
    if (!(await trial.until(() => takes(call, 'drain', C), unstretched(limitMs))))
      throw trial.mistake(
        `a message that was dequeued but not acknowledged did not come back within ${formatDuration(limitMs)}`,
        'Beside ack, dequeue must not acknowledge, close must end the connection, and drain must also take ' +
          'redelivered messages. If the broker has a visibility timeout, set it to a few seconds, or raise ' +
          '--liveness-bound to three times its length.',
      );
    await takes(call, 'drain');
    await takes(call, 'dequeue');
  });
}
