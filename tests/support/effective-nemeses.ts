import { RunFolder } from '../../runner/store/run-folder.js';

/** The nemeses that had an observed effect in a stored run, in alphabetical order. */
export function effectiveNemeses(run: string): readonly string[] {
  const faults = RunFolder.open(run).results()?.faults ?? [];
  const effective = faults.filter(({ effect }) => effect?.observed === true);
  return [...new Set(effective.map(({ nemesis }) => nemesis))].sort();
}
