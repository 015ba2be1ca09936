import { clusters } from '../runner/registry/built-ins.js';
import { impliedSystem } from '../runner/registry/implied-system.js';
import { filesProviding, type PartNames } from '../runner/registry/registered.js';
import type { Target, TargetSystem } from '../runner/run/target.js';
import { lookUp } from '../runner/shared/suggest.js';
import { adapterTarget } from './adapter-target.js';
import { deploymentTarget } from './deployment-target.js';
import { outlineOf, type TargetSource } from './outline.js';
import { sourcesOf } from './sources.js';
import { namesFile, type UserCode } from './user-code.js';

/**
 * Builds the target that options or a stored plan name. `code` is the user's file, if they name one. Throws a usage
 * error for an unknown name, or if the plug-ins leave the system open.
 */
export function targetOf(source: TargetSource, code?: UserCode): Target {
  if (code === undefined && namesFile(source)) throw new Error(`${source.app ?? source.client} has not been loaded`);
  const { cluster = 'local', deployed, systemOptions = source.option } = source;
  const provider = lookUp('cluster', cluster, clusters);
  const sources: Target['sources'] = (plan, signal) => sourcesOf(plan, code?.commands ?? {}, signal);
  if (deployed !== undefined) {
    const target = deploymentTarget(deployed, provider, code, systemOptions);
    const forRun = withFiles(target, code, { database: deployed.database ? [deployed.database.name] : [] });
    return { ...target, ...outlineOf(source, code?.test), sources, forRun };
  }
  const system = source.system ?? impliedSystem();
  const target = adapterTarget(system, provider, code, source.ownNodes);
  const forRun = withFiles(target, code, { system: [system] });
  return { ...target, ...outlineOf({ ...source, system }), sources, forRun };
}

/** Adds the user's files that a run uses. A suite loads those of all its entries. */
function withFiles(target: TargetSystem, code: UserCode | undefined, named: PartNames): Target['forRun'] {
  return (plan) => {
    const plugins = filesProviding({
      ...named,
      cluster: [plan.cluster],
      workload: [plan.workload],
      nemesis: plan.nemeses,
    });
    return { ...target.forRun(plan), files: code === undefined ? plugins : [code.path, ...plugins] };
  };
}
