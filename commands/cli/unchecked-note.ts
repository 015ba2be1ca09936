/** A dry run builds nothing, so it may know less about its host than a real run would. */
import type { HostReport, Support } from '../../src/control/host-report.js';
import type { Target } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { planText } from './show-plan.js';

type Refusal = Extract<Support, { ok: false }>;

const AT_BEST: Support = { ok: true, by: 'assumption', holds: true, hitsMessages: true };

/** Warns if a plan would be different on a host that turns out to have the capabilities that were not checked. */
export function uncheckedNote(
  target: Target,
  host: HostReport,
  planOn: (host: HostReport) => StoredPlan,
): string | undefined {
  const unchecked = [...host.capabilities.values()].find(isUnchecked);
  if (unchecked === undefined) return undefined;
  const shown = planOn(host);
  const bestHost = atBest(host);
  const whole = planOn(bestHost);
  if (planText(target, shown, host) === planText(target, whole, bestHost)) return undefined;
  const missing = whole.nemeses.filter((name) => !shown.nemeses.includes(name));
  const faults = missing.length === 0 ? 'some kinds of fault' : missing.join(', ');
  const remedy = unchecked.remedy === undefined ? '' : `  For the whole plan, first run ${unchecked.remedy}.\n`;
  return `Warning: this plan lacks ${faults}, which a run may have (${unchecked.why}).\n${remedy}`;
}

function isUnchecked(support: Support): support is Refusal {
  return !support.ok && support.isUnchecked === true;
}

function atBest(host: HostReport): HostReport {
  const capabilities = new Map(host.capabilities);
  for (const [name, support] of capabilities) if (isUnchecked(support)) capabilities.set(name, AT_BEST);
  return { ...host, capabilities };
}
