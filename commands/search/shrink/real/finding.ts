/** Recognizes the finding that is being shrunk in other runs, where other operations and nodes show it. */
import type { History } from '../../../../src/history/history.js';
import { LOST } from '../../../../runner/analysis/lost-write.js';
import { decisiveChecker, decisiveFindings } from '../../../../runner/analysis/results.js';
import { nameOf } from '../../../../runner/shared/finding-names.js';
import { eventsNamed, storyTimes, type Anomaly } from '../../../../runner/shared/findings.js';
import { NodeNames } from '../../../../runner/store/node-names.js';
import type { StoredPlan, StoredResults } from '../../../../runner/store/schema.js';
import type { ProofTime } from './candidates.js';

/** A finding without events, such as a cluster that stays stuck, is placed at the end of its run. */
const AT_THE_END: ProofTime = { fromNs: Infinity, toNs: Infinity };

/** The name of the finding in an invalid run's headline, or that of its checker if this lists no findings. */
export function headlineName(results: StoredResults): string {
  const [finding] = decisiveFindings(results);
  if (finding === undefined) return decisiveChecker(results)?.name ?? results.headline;
  return nameOf(finding, new NodeNames(results).all);
}

/** Whether a run has the finding of this name, even if another one makes its headline. */
export function shows(results: StoredResults, name: string): boolean {
  return results.verdict === 'invalid' && (headlineName(results) === name || examplesOf(results, name).length > 0);
}

/** When a run first showed the finding of this name. */
export function firstProof(results: StoredResults, history: History, name: string): ProofTime {
  const proofs = examplesOf(results, name).flatMap((finding) => {
    const times = eventsNamed(finding).flatMap((event) => history.event(event)?.time ?? []);
    const sorted = (times.length > 0 ? times : storyTimes(finding)).toSorted((a, b) => a - b);
    const [fromNs] = sorted;
    return fromNs === undefined ? [] : { fromNs, toNs: sorted.at(-1) ?? fromNs };
  });
  return proofs.toSorted((a, b) => a.toNs - b.toNs)[0] ?? AT_THE_END;
}

/** Makes a plan end its load at the finding of these results, and at no other. */
export function endingAt(results: StoredResults, plan: StoredPlan): StoredPlan {
  const { failFast: _failFast, finding: _finding, ...rest } = plan;
  // Until the final reads, a lost write looks like a stale read or the like, so any finding must do.
  const isLoss = decisiveFindings(results)[0]?.kind === LOST;
  return { ...rest, checksDuringLoad: true, ...(!isLoss && { finding: headlineName(results) }) };
}

function examplesOf(results: StoredResults, name: string): readonly Anomaly[] {
  const nodes = new NodeNames(results).all;
  const findings = results.checkers.flatMap(({ valid, anomalies }) => (valid === false ? anomalies : []));
  // The name may come from a finding that has neither a title nor a quote.
  return findings.filter((finding) => [finding, { kind: finding.kind }].some((each) => nameOf(each, nodes) === name));
}
