import type { Cluster, Jobs } from '../../src/control/cluster.js';
import { FaultlineError, isUsageError, messageOf } from '../../src/errors.js';
import { NS_PER_S, type Clock } from '../../src/time/clock.js';

/** Returns a `waiting` that also mentions the cluster's jobs. It asks for them at most once a second. */
export function mentioningJobs(cluster: Cluster, clock: Clock, waiting: (what: string) => void) {
  let latest = '';
  let news = '';
  let dueNs = 0;
  const refresh = async (): Promise<void> => {
    if (cluster.jobs === undefined || clock.now() < dueNs) return;
    dueNs = Infinity;
    news = newsOf(await cluster.jobs().finally(() => (dueNs = clock.now() + NS_PER_S)));
    waiting(latest + news);
  };
  return (what: string): void => {
    latest = what;
    waiting(latest + news);
    refresh().catch(() => undefined);
  };
}

function newsOf({ running: [job], failure }: Jobs): string {
  if (failure !== undefined) return `\n${failure}`;
  return job === undefined ? '' : `\nthe job ${job} is still running`;
}

/**
 * Puts a failed job before the error of a start, as its likely cause. The failure alone never ends a start, because
 * many projects have a job that fails without harm.
 */
export async function blameJob(cluster: Cluster, error: unknown): Promise<unknown> {
  const { failure, hint: more } = (await cluster.jobs?.().catch(() => undefined)) ?? {};
  if (failure === undefined) return more === undefined ? error : withHint(error, more);
  const hint = error instanceof FaultlineError && error.hint ? `\n  If its failure is harmless: ${error.hint}` : '';
  return new FaultlineError('job-failed', `${failure}\n  The start then failed: ${messageOf(error)}`, {
    kind: isUsageError(error) ? 'usage' : 'crash',
    hint: `Fix that service first. In the copy, it starts with empty volumes.${hint}${more ? `\n  ${more}` : ''}`,
    cause: error,
  });
}

function withHint(error: unknown, more: string): unknown {
  if (!(error instanceof FaultlineError)) return error;
  const hint = error.hint ? `${error.hint}\n  ${more}` : more;
  return new FaultlineError(error.code, error.message, {
    kind: isUsageError(error) ? 'usage' : 'crash',
    hint,
    cause: error.cause,
  });
}
