import { isDown } from '../../analysis/spans.js';
import { decisiveFindings } from '../../analysis/results.js';
import { andList } from '../../shared/text.js';
import { instancesOf, type Plan } from '../../store/schema.js';
import type { Evidence, Headline } from './evidence.js';

/**
 * Adds a tmpfs to the causes of a violation, if it may hold data and a fault emptied it before the violation. The run
 * does not show what was in it, so the other causes stay.
 */
export function withEmptiedTmpfs(headline: Headline, plan: Plan, evidence: Evidence): Headline {
  const stopped = stoppedBeforeFinding(evidence);
  const nodes = instancesOf(plan)?.map((instance, i) => ({ ...instance, name: `n${i + 1}` }));
  const node = nodes?.find(({ name, tmpfs, isStateless }) => tmpfs !== undefined && !isStateless && stopped(name));
  if (node?.tmpfs === undefined) return headline;
  const cause = `${node.name} was stopped before that, which emptied its tmpfs at ${andList(node.tmpfs)}.`;
  const advice = `If ${node.label} keeps data on that tmpfs, mount a volume there instead.`;
  return {
    ...headline,
    cause: [headline.cause ?? [], cause].flat().join(' '),
    advice: [headline.advice ?? [], advice].flat().join(' '),
  };
}

function stoppedBeforeFinding({ results, history }: Evidence): (node: string) => boolean {
  const last = decisiveFindings(results)[0]?.ops.reduce((a, b) => Math.max(a, b), -1);
  const time = history.recorded.event(last ?? -1)?.time ?? Infinity;
  const earlier = history.spans.faults.filter(({ from }) => from <= time);
  return (node) => earlier.some((fault) => isDown(fault, node));
}
