import type { HostReport } from '../../../src/control/host-report.js';
import type { System } from '../../../src/plugin/system.js';
import type { TargetOptions as Options } from '../../deployed/resolve.js';
import { configure } from './configure.js';
import { leftOutText, meansAll, settledNodes } from './nemeses.js';
import { withPowerIfPromised } from './power.js';
import { targetOf } from './target.js';
import { withDisksSpared } from './timing.js';
import { workloadsOf } from './workloads.js';

/** Returns a note about the faults that `--nemesis all` skips. A dry run lists the faults instead. */
export function leftOutNote(options: Options, host: HostReport): string | undefined {
  if (options.dryRun === true || !meansAll(options.nemesis)) return undefined;
  const { system, provider } = targetOf(options);
  const promise = configure(system, options).promiseFor(workloadsOf(options)[0] ?? '');
  const limited = withDisksSpared(limitedSystem(options), promise);
  return leftOutText(limited, settledNodes(options, provider, system), host, options.verbose);
}

/** The system under test, with the faults that must be named under these options. */
export function limitedSystem(options: Options): System {
  const { system, provider } = targetOf(options);
  return withPowerIfPromised(system, provider, configure(system, options).survivesPower);
}
