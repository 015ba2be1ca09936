/** What the index and the record of a batch keep of a run's findings, so that those of many runs can be listed. */
import { z } from 'zod';
import { groupBy } from '../../src/history/group-by.js';
import { defined } from '../shared/defined.js';
import { nameOf } from '../shared/finding-names.js';
import { briefOf, isKnown, simplestFirst } from '../shared/findings.js';
import { APP_WORKLOAD } from './app-tests.js';
import { NodeNames } from './node-names.js';
import type { StoredAnomaly, StoredChecker, StoredResults } from './schema.js';

const runFindingSchema = z.object({
  /** The same in every run that has this finding. --known accepts it. */
  name: z.string(),
  kind: z.string(),
  /** Its simplest example in one sentence, with the user's names for the nodes. */
  brief: z.string(),
  /** The number of faults in the run. */
  faults: z.int(),
  /** The name of the leading finding of the same checker, of which this may be just another symptom. */
  beside: z.string().exactOptional(),
  /** The values of --known that name it. */
  knownAs: z.array(z.string()).readonly().exactOptional(),
});
export type RunFinding = z.infer<typeof runFindingSchema>;

/** The distinct findings of a run, beginning with that of its headline. */
export const runFindingsSchema = z.array(runFindingSchema).readonly();

/** Undefined unless the run is invalid. */
export function runFindings(results: StoredResults): readonly RunFinding[] | undefined {
  if (results.verdict !== 'invalid') return undefined;
  const names = new NodeNames(results);
  const failed = results.checkers.filter(({ judges, valid }) => judges !== 'coverage' && valid === false);
  const decisive = failed.filter(({ judges }) => judges === results.kind);
  const others = failed.filter(({ judges }) => judges !== results.kind);
  const all = [decisive, others].flatMap((checkers) => simplestFirst(checkers.flatMap(({ anomalies }) => anomalies)));
  return [...groupBy(all, (finding) => nameOf(finding, names.all))].map(([name, [example]]) => {
    const lead = leadOf(example, failed);
    const beside = lead === example ? undefined : nameOf(lead, names.all);
    const brief = names.text(briefOf(example));
    return {
      name,
      kind: example.kind,
      brief,
      faults: results.faults.length,
      ...defined({ beside, knownAs: example.knownAs }),
    };
  });
}

/** One bug often causes several kinds of wrong answer. Log lines and the tests of an application stand alone. */
function leadOf(finding: StoredAnomaly, checkers: readonly StoredChecker[]): StoredAnomaly {
  const checker = checkers.find(({ anomalies }) => anomalies.includes(finding));
  if (checker === undefined || checker.name === APP_WORKLOAD || finding.quote !== undefined) return finding;
  return simplestFirst(checker.anomalies).find((other) => isKnown(other) === isKnown(finding)) ?? finding;
}
