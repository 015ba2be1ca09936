import type { HostReport } from '../../src/control/host-report.js';
import { accessOf, nodeCountOf } from '../../src/options/host-options.js';
import { useTimeoutFactor } from '../../src/time/timeout-factor.js';
import type { TargetOptions } from '../../targets/resolve.js';
import { chooseLinks } from '../../runner/run/plan/links.js';
import { namesPoints } from '../../runner/run/plan/crash-points.js';
import { keepsPower } from '../../runner/run/plan/power.js';
import type { Target } from '../../runner/run/target.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { lookForLeftovers } from './leftovers.js';

/** Returns a function that examines the host, once per combination of cluster, links, node count and packages. */
export function examiner(context: CliContext): (target: Target, options: TargetOptions) => Promise<HostReport> {
  const known = new Map<string, Promise<HostReport>>();
  const searched = new Set<string>();
  return async (target, options) => {
    useTimeoutFactor(options.timeoutFactor);
    const { provider } = target;
    const request = requestFor(options, target);
    const prepare = options.dryRun === true ? undefined : (line: string) => notice(context, `${line}\n`);
    const key = JSON.stringify([provider.name, request]);
    const report = known.get(key) ?? provider.examine({ ...request, ...defined({ prepare }), signal: context.signal });
    known.set(key, report);
    if (options.dryRun === true || searched.has(provider.name)) return report;
    searched.add(provider.name);
    const mentionLeftovers = lookForLeftovers(provider, context);
    await report;
    await mentionLeftovers();
    return report;
  };
}

/** What the provider needs to know about the nodes of a run. */
function requestFor(options: TargetOptions, { system, provider, deployment }: Target) {
  const hasOurImage = provider.containers === true && (options.image ?? system.image) === undefined;
  return {
    nodeCount: nodeCountOf(options, system.nodes),
    packages: hasOurImage ? (system.packages ?? []) : [],
    ...defined({ deployment, pull: options.pull }),
    ...(keepsPower(options.nemesis, system) && !namesPoints(options) ? { keepsPower: true } : {}),
    ...defined({ access: accessOf(options), links: chooseLinks(options, system, provider).links }),
  };
}
