/** Decides what the findings so far mean for a run that is still going on. */
import { KEY_CAME_BACK, LATE_DELETE } from '../../../src/history/shaped-keys.js';
import type { Anomaly } from '../../../src/plugin/checker.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { LOST } from '../../analysis/lost-write.js';
import { LOSS_SYMPTOMS } from '../../registry/built-ins.js';
import { isNamed } from '../../shared/finding-names.js';
import { titleOf } from '../../shared/findings.js';
import { NodeNames } from '../../store/node-names.js';
import type { Plan } from '../../store/schema.js';
import type { Decision } from '../record/provision.js';
import { isKnownIn } from './known.js';

const LOST_WRITE = { kind: LOST, title: 'lost write' };
const STALE_AFTER_DELETE = { kind: LATE_DELETE, title: 'stale read' };

/**
 * A known finding changes nothing, and a run that expects a certain finding waits for it. Any other finding ends the
 * load. Without --fail-fast, a workload with `parts` instead gives up the broken ones, until none is left.
 */
export function decide(findings: readonly Anomaly[], plan: Plan, parts?: Workload['parts']): Decision {
  const { finding: expected, failFast } = plan;
  const nodes = NodeNames.ofPlan(plan).all;
  const news = findings.filter((finding) => !mayBeKnown(finding, plan));
  const wanted = news.filter((finding) => expected === undefined || isNamed(finding, expected, nodes));
  if (wanted.length === 0) return { action: 'go-on', news };

  const end = { action: 'end', news: wanted } as const;
  if (parts === undefined || expected !== undefined || failFast === true) return end;
  if (news.some(({ part }) => part === undefined)) return end;
  const broken = Object.fromEntries(news.map((finding) => [finding.part ?? '', titleOf(finding)]));
  return parts.every((part) => Object.hasOwn(broken, part)) ? end : { action: 'give-up', news, parts: broken };
}

/** Until the final reads, a lost write looks like a stale read or the like. The final check tells them apart. */
function mayBeKnown(finding: Anomaly, plan: Plan): boolean {
  if (isKnownIn(plan, finding)) return true;
  // A node that still has a deleted key may yet drop it.
  if (finding.kind === KEY_CAME_BACK) return isKnownIn(plan, STALE_AFTER_DELETE);
  return LOSS_SYMPTOMS.includes(finding.kind) && isKnownIn(plan, LOST_WRITE);
}
