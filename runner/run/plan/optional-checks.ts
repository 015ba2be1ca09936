/** The checks that a run makes only if its client has the operations for them. */
import { BATCH, DELETE_KEY, SCAN } from '../../../src/history/key-value.js';
import { READ_REPLICA } from '../../../src/history/replicas.js';
import { EVENTUAL } from '../../registry/promises.js';
import { andList, orList } from '../../shared/text.js';
import type { Plan } from '../../store/schema.js';
import type { Choices } from './choices.js';

const SUBJECTS: Readonly<Record<string, string>> = { [DELETE_KEY]: 'deletes', [READ_REPLICA]: "the nodes' own copies" };
const WEAK_PROMISE = 'Deletes are tested only for linearizability.';

/** `served` is the number of nodes that have clients. */
export function optionalChecks(
  choices: Choices,
  served: number,
): Pick<Plan, 'deletes' | 'rangeOperations' | 'comparesReplicas' | 'untestedNote'> {
  const offered = Object.keys(SUBJECTS).filter((f) => choices.workload.operations[f]?.optional);
  const wanted = offered.filter((f) => (f === DELETE_KEY ? mayDelete(choices) : mayCompare(choices, served)));
  const used = wanted.filter((f) => hasOperation(choices, f));
  const missing = wanted.filter((f) => !used.includes(f));
  const isUsable = (f: string): boolean =>
    choices.workload.operations[f]?.packing !== undefined && hasOperation(choices, f);
  const rangeOperations = mayDelete(choices) ? [SCAN, BATCH].filter(isUsable) : [];
  const notes = [
    ...(choices.system.client.untestedIn?.(choices.workload.name) ?? []),
    ...(missing.length > 0 ? [missingWords(missing, choices)] : []),
    ...(offered.includes(DELETE_KEY) && !mayDelete(choices) ? [WEAK_PROMISE] : []),
  ];
  // A simulation draws only a part of what can be tested anyway.
  const hasNote = notes.length > 0 && choices.provider.virtual === undefined;
  return {
    ...(used.includes(DELETE_KEY) && { deletes: true }),
    ...(rangeOperations.length > 0 && { rangeOperations }),
    ...(used.includes(READ_REPLICA) && { comparesReplicas: true }),
    ...(hasNote && { untestedNote: notes.join(' ') }),
  };
}

/** Under a weaker promise, a delete may be ordered before the write that it was meant to undo. */
function mayDelete({ promise }: Choices): boolean {
  return promise === undefined;
}

/** The check of eventual consistency compares the nodes by itself. Those of --at get no faults. */
function mayCompare({ promise, ownership }: Choices, served: number): boolean {
  return served > 1 && promise !== EVENTUAL && ownership.processes !== 'out-of-reach';
}

function hasOperation({ system: { client }, workload, provider, configuration }: Choices, f: string): boolean {
  const isSimulated = provider.virtual !== undefined;
  const run = { workload: workload.name, options: configuration.systemOptions, isSimulated };
  return client.operations?.includes(f) === true && client.withholds?.(f, run) !== true;
}

function missingWords(missing: readonly string[], { system: { client } }: Choices): string {
  const isWithheld = missing.some((f) => client.operations?.includes(f));
  const lack = `The client has no ${orList(missing)}${isWithheld ? ' for this run' : ''}`;
  return `${lack}, so ${andList(missing.map((f) => SUBJECTS[f] ?? f))} went untested.`;
}
