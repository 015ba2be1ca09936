import { clusters } from '../runner/registry/built-ins.js';
import { impliedSystem } from '../runner/registry/implied-system.js';
import type { Target } from '../runner/run/target.js';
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
  if (deployed !== undefined)
    return { ...deploymentTarget(deployed, provider, code, systemOptions), ...outlineOf(source, code?.test), sources };
  const system = source.system ?? impliedSystem();
  return { ...adapterTarget(system, provider, code, source.ownNodes), ...outlineOf({ ...source, system }), sources };
}
