/** What a plan adds to its system's advice for the time after a valid run: what else the user could test. */
import type { Support } from '../../../src/control/host-report.js';
import type { ClusterProvider } from '../../../src/control/provider.js';
import { TRANSACTION } from '../../../src/history/changes.js';
import type { System } from '../../../src/plugin/system.js';
import { canPromise, nemeses, workloads } from '../../registry/built-ins.js';
import { STRICT } from '../../registry/promises.js';
import { orList } from '../../shared/text.js';
import type { Plan } from '../../store/schema.js';
import type { FaultTable } from './fault-table.js';
import { cutsPower, usesLayer } from './power.js';

/** Suggests the workloads that only `--workload` selects, unless the system has its own advice for a valid run. */
export function withSuggestion(advice: Plan['advice'], system: System, workload: string): Plan['advice'] {
  const { workloadsIfNamed: others = [] } = system;
  // A client in another language is offered these in case it knows them.
  const isKnown = others.some((name) => workloads[name]?.onlyIfGrouped !== true);
  if (!isKnown || others.includes(workload)) return advice;
  const subject = others.some((name) => workloads[name]?.operations[TRANSACTION]) ? 'transactions' : 'more';
  return { valid: `To test ${subject}, use --workload ${orList(transactionsOrAll(others))}.`, ...advice };
}

/** Adds what a run leaves open by not cutting the power, if that can be tested. */
export function withPowerAdvice(plan: Plan, table: FaultTable, provider: ClusterProvider): Plan {
  const support = table.host?.capabilities.get('power-loss');
  if (support === undefined || !usesLayer(table.system, provider)) return plan;
  const isDiscouraged = table.rule('power', 'system') !== undefined;
  const isTested = plan.nemeses.some((name) => cutsPower(nemeses[name]));
  if (isDiscouraged || isTested) return plan;
  if (plan.survivesPower === true && plan.links === 'relays') return withAdvice(plan, relaysText(plan, provider));
  const untested = untestedText(plan);
  const caveat = availabilityText(support, plan, provider);
  return untested === undefined || caveat === undefined ? plan : withAdvice(plan, untested + caveat);
}

function withAdvice(plan: Plan, text: string): Plan {
  return { ...plan, advice: { ...plan.advice, valid: [plan.advice?.valid ?? [], text].flat().join(' ') } };
}

/** A system that promises to survive power failures expects a default run to test that. */
function relaysText({ linksNote }: Plan, { namespaces }: ClusterProvider): string {
  const gap =
    'Power failures and disk errors at single file operations were not tested, although survivesPower is set.';
  const support = namespaces?.support();
  if (support?.ok === false) return `${gap} They need packets, but ${support.why}. ${support.remedy ?? ''}`.trim();
  const byDefault = linksNote === undefined ? '' : ", or links = 'packets' in the client file or adapter";
  return `${gap} They need --links packets${byDefault}.`;
}

/** Says what a power failure would add to this run, if anything is known about that. */
function untestedText({ survivesPower, nemeses: names }: Plan): string | undefined {
  if (typeof survivesPower === 'string')
    return `To test power failures, use --nemesis power. They are a known risk: ${survivesPower}.`;
  if (names.includes('kill'))
    return 'Unsynced writes survive a kill. To test that writes are synced, use --nemesis power.';
  return undefined;
}

/** Says how to get power failures here. It is empty if they are available, and undefined if nothing would help. */
function availabilityText(support: Support, plan: Plan, provider: ClusterProvider): string | undefined {
  if (support.ok) return '';
  // Naming the fault switches the links, unless the user has chosen them.
  const hasRelaysByDefault = plan.links === 'relays' && plan.linksNote !== undefined;
  if (hasRelaysByDefault && provider.namespaces?.support().ok === true) return '';
  return support.remedy && ` It is unavailable here: ${support.why}. ${support.remedy}`;
}

/** Those of the workloads that have isolation levels, if any do. Advice and options are then about these. */
export function transactionsOrAll(names: readonly string[]): readonly string[] {
  const leveled = names.filter((name) => canPromise(name, STRICT));
  return leveled.length > 0 ? leveled : names;
}
