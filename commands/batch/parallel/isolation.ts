import type { Layout } from '../../../src/control/deployment.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TargetOptions } from '../../../targets/resolve.js';
import { clusters } from '../../../runner/registry/built-ins.js';

/** Why runs cannot be parallel. `option` starts the message, so that a suite can point to the line that sets it. */
interface Obstacle {
  readonly option: string;
  readonly why: string;
  readonly remedy: string;
}

const USE_A_COPY = 'Test private copies with --compose';

/** How many runs may be in progress beside one with these options, including itself. A simulation runs alone. */
export function parallelOf(options: TargetOptions): number {
  return isSimulated(options) ? 1 : (options.parallel ?? 1);
}

export function isSimulated({ cluster = 'local' }: TargetOptions): boolean {
  return clusters[cluster]?.virtual !== undefined;
}

/**
 * Throws a usage error if parallel runs with these options would disturb each other. Once the `layout` of a deployment
 * is known, call it again.
 */
export function refuseSharing(options: TargetOptions, isSuite: boolean, layout?: Layout): void {
  if (parallelOf(options) === 1) return;
  const obstacle = obstacleIn(options) ?? obstacleInCopies(layout);
  if (obstacle === undefined) return;
  const runAlone = isSuite
    ? 'set parallel in the suite instead of the command, with parallel: 1 in this entry'
    : 'remove --parallel';
  throw usageError(
    `${obstacle.option} cannot be combined with --parallel: ${obstacle.why}`,
    `${obstacle.remedy}, or ${runAlone}.`,
  );
}

function obstacleIn(options: TargetOptions): Obstacle | undefined {
  if (options.attach !== undefined)
    return { option: '--attach', why: 'the runs would share the same containers', remedy: USE_A_COPY };
  if (options.kube !== undefined)
    return { option: '--kube', why: 'the runs would share the same pods', remedy: USE_A_COPY };
  if (options.start !== undefined)
    return {
      option: '--start',
      why: "the runs would share the application's folder and ports",
      remedy: 'Make the application a service of a compose file',
    };
  if (options.at !== undefined)
    return { option: '--at', why: 'the runs would share the same servers', remedy: USE_A_COPY };
  if (options.basePort !== undefined)
    return {
      option: '--base-port',
      why: 'the runs would need the same ports',
      remedy: 'Remove --base-port, so that each run gets free ones',
    };
  if (options.keepRunning === true)
    return {
      option: '--keep-running',
      why: 'a parallel run removes its nodes when it ends',
      remedy: 'Add --keep-running only to the command that repeats a failed run',
    };
  return obstacleInCluster(options);
}

function obstacleInCluster({ compose, cluster }: TargetOptions): Obstacle | undefined {
  const name = cluster ?? (compose === undefined ? 'local' : 'compose');
  const provider = clusters[name];
  // Planning reports an unknown name.
  if (provider === undefined || provider.isolatesRuns === true) return undefined;
  const option = `--cluster ${name}`;
  if (provider.hosts === true)
    return { option, why: 'the runs would share the same hosts', remedy: 'Give each --shard its own hosts' };
  return {
    option,
    why: 'this cluster does not promise to keep its runs apart',
    remedy: 'If they share no servers, addresses or files, add isolatesRuns: true to its defineCluster',
  };
}

function obstacleInCopies(layout: Layout | undefined): Obstacle | undefined {
  if (layout?.fixedNetwork === undefined) return undefined;
  return {
    option: '--compose',
    why: `the network ${layout.fixedNetwork} has fixed addresses, which only one copy can use at a time`,
    remedy: 'Remove ipv4_address and ipv6_address, and let the services find each other by name',
  };
}
