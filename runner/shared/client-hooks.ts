/** Calls a client's `setup` and `teardown` with a time limit, whether or not they heed their signal. */
import { FaultlineError } from '../../src/errors.js';
import { formatDuration } from '../../src/text.js';
import { heeding } from '../../src/time/within.js';
import { slowStartMs } from '../../src/plugin/limits.js';
import type { ClientAdapter, Run } from '../../src/plugin/system.js';
import { stretched } from '../../src/time/timeout-factor.js';

/** The defaults of `setupMs`. The built-in clients give up on a setup sooner, with a more precise error. */
const LIMITS_MS = { setup: 120_000, teardown: 30_000 };

/** The code of the error for a `setup` or `teardown` that did not finish in time. */
export const HOOK_TIMEOUT = 'hook-timeout';

type Hooks = Pick<ClientAdapter, 'setup' | 'teardown' | 'setupMs'>;

/** Throws FaultlineError `hook-timeout` (usage) if `setup` hangs. */
export async function setUpClient(client: Hooks, run: Run, signal: AbortSignal): Promise<void> {
  if (client.setup === undefined) return;
  if (client.setupMs === Infinity) return client.setup(run, signal);
  const setUp = async (limit: AbortSignal): Promise<void> => client.setup?.(run, limit);
  await inTime('setup', client, run, (deadline) => heeding(signal, setUp(AbortSignal.any([signal, deadline]))));
}

/** Throws FaultlineError `hook-timeout` (usage) if `teardown` hangs. */
export async function tearDownClient(client: Hooks, run: Run): Promise<void> {
  if (client.teardown === undefined) return;
  if (client.setupMs === Infinity) return client.teardown(run);
  await inTime('teardown', client, run, async () => client.teardown?.(run));
}

/** The deadline never aborts once the work is done, because `setup` may have left its signal to background work. */
async function inTime(
  hook: 'setup' | 'teardown',
  { setupMs }: Hooks,
  { clock, system }: Run,
  work: (deadline: AbortSignal) => Promise<void>,
): Promise<void> {
  const limitMs = stretched(setupMs ?? LIMITS_MS[hook] + slowStartMs(system));
  const deadline = new AbortController();
  const cancel = clock.after(limitMs, () => deadline.abort(timeoutOf(hook, system.name, limitMs)));
  // The clock's timer would let the process exit silently on a promise that never settles.
  using _alive = setInterval(() => undefined, LIMITS_MS.setup);
  try {
    await heeding(deadline.signal, work(deadline.signal));
  } catch (error) {
    throw deadline.signal.aborted ? deadline.signal.reason : error;
  } finally {
    cancel();
  }
}

function timeoutOf(hook: string, system: string, limitMs: number): FaultlineError {
  const message = `the client of ${system}: ${hook} did not finish within ${formatDuration(limitMs)}`;
  return new FaultlineError(HOOK_TIMEOUT, message, {
    kind: 'usage',
    hint:
      `Look in ${hook} for a request that gets no answer, or a promise that never settles. ` +
      'If it needs more time, set setupMs in the client.',
  });
}
