import type { Ownership } from '../src/control/ownership.js';
import { ownershipOn } from '../runner/registry/cluster-facts.js';
import { ONLY_COPIES } from '../runner/run/plan/obstacles.js';
import type { UserCode } from './user-code.js';

/** Says what a client file exports in vain. */
export function warningsAbout(code: UserCode, cluster: string | undefined, startsNodes = false): readonly string[] {
  const ownership = cluster === undefined ? undefined : ownershipOn(cluster);
  const hasLogs = ownership?.processes !== 'out-of-reach';
  const { path, warnings, traits } = code;
  return [
    ...warnings,
    ...(hasLogs || !traits.logPatterns?.length ? [] : ['ignoring logPatterns, because --at cannot read the logs']),
    ...unusableControls(code, ownership, startsNodes),
  ].map((text) => `faultline: ${path}: ${text}`);
}

/** `ownership` is undefined without a deployment. */
function unusableControls(
  { controls = {}, system, status }: UserCode,
  ownership: Ownership | undefined,
  startsNodes: boolean,
): readonly string[] {
  if (ownership?.processes === 'out-of-reach')
    return Object.keys(controls).map((name) => `ignoring ${name}, because --at injects no faults`);
  const warnings: string[] = [];
  if (controls.members !== undefined && !startsNodes && ownership?.data !== 'disposable')
    warnings.push(`ignoring members, because ${ownership === undefined ? 'an adapter starts the nodes' : ONLY_COPIES}`);
  // An adapter or a known database finds the leader by itself.
  const isOnItsOwn = ownership !== undefined && system !== undefined;
  if (controls.transfer !== undefined && isOnItsOwn && status === undefined && system.primaries === undefined)
    warnings.push('ignoring transfer, because it needs status or primary to find the leader');
  return warnings;
}
