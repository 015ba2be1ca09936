import type { Ownership } from '../src/control/ownership.js';
import { workloads } from '../runner/registry/built-ins.js';
import { ownershipOn } from '../runner/registry/cluster-facts.js';
import { ONLY_COPIES } from '../runner/run/plan/obstacles.js';
import type { UserCode } from './user-code.js';

/** Says what a client file exports in vain, and for which of the chosen workloads it cannot be tried. */
export function warningsAbout(
  code: UserCode,
  chosen: readonly string[] | undefined,
  cluster: string | undefined,
  startsNodes = false,
): readonly string[] {
  const ownership = cluster === undefined ? undefined : ownershipOn(cluster);
  const hasLogs = ownership?.processes !== 'out-of-reach';
  const { path, warnings, system, traits } = code;
  const isChosen = (name: string): boolean => chosen?.some((each) => each === name || each === 'all') ?? true;
  const untried = (system?.workloads ?? []).filter((name) => isChosen(name) && !workloads[name]?.trial?.length);
  return [
    ...warnings,
    ...(hasLogs || !traits.logPatterns?.length ? [] : ['ignoring logPatterns, because --at cannot read the logs']),
    ...unusableControls(code, ownership, startsNodes),
    ...untried.map(
      (name) => `the workload ${name} has no trial, so a mistake in this file may look like a bug of the system`,
    ),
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
