import { clip, plural } from '../../runner/shared/text.js';
import { comparePlans } from './comparison.js';
import type { RunFiles } from './run-files.js';
import { stateOf } from './state.js';

/** A figure must change by this factor to be mentioned. */
const NOTABLE = 1.1;
/** The settings that most likely explain a difference come first. */
const KEY_SETTINGS = ['bugs', 'revision', 'system', 'workload', 'cluster', 'nodes', 'time', 'rate', 'faults'];
const NAMED_SETTINGS = 2;
const MAX_VALUE = 30;

/** How the outcome of run B differs from that of run A, in one sentence. */
export function outcomeDifference(a: RunFiles, b: RunFiles): string {
  if (a.results === undefined && b.results === undefined) return 'Neither run has a verdict';
  if (a.results === undefined || b.results === undefined || stateOf(a.results) !== stateOf(b.results))
    return `B ${verdictPhrase(b)}, while A ${verdictPhrase(a)}`;
  const both = `Both runs are ${stateOf(a.results)}`;
  const before = a.results.figures;
  const after = b.results.figures;
  const changes = [
    change('throughput', before?.okPerSecond, after?.okPerSecond),
    change('median latency', before?.p50Ms, after?.p50Ms),
    change('p99 latency', before?.p99Ms, after?.p99Ms),
  ];
  const notable = changes.filter((words) => typeof words === 'string').slice(0, 2);
  if (notable.length > 0) return `${both}; B has ${notable.join(' and ')}`;
  return changes.includes(undefined) ? both : `${both}, with similar throughput and latency`;
}

/** How the settings of run B differ from those of run A, in one sentence. Undefined if a plan is missing. */
export function settingsDifference(a: RunFiles, b: RunFiles): string | undefined {
  if (a.plan === undefined || b.plan === undefined) return undefined;
  const different = comparePlans(a, b).filter(({ differs }) => differs);
  if (different.length === 0) return 'Their settings and seeds are the same.';
  const rank = (name: string): number =>
    KEY_SETTINGS.includes(name) ? KEY_SETTINGS.indexOf(name) : KEY_SETTINGS.length + Number(name === 'seed');
  const named = different
    .toSorted((one, other) => rank(one.name) - rank(other.name))
    .slice(0, NAMED_SETTINGS)
    .map(({ name, values }) => `${name} (${values.map((value) => clip(value, MAX_VALUE)).join(' → ')})`);
  const others = different.length - named.length;
  return others === 0
    ? `Their settings differ only in ${named.join(' and ')}.`
    : `They differ in ${named.join(', ')} and ${plural(others, 'other setting')}.`;
}

function verdictPhrase({ results }: RunFiles): string {
  return results ? `is ${stateOf(results)}` : 'has no verdict';
}

/** False if the change is small; undefined if there is no ratio to state. */
function change(name: string, before?: number | null, after?: number | null): string | false | undefined {
  if (!before || !after) return undefined;
  const ratio = after / before;
  if (ratio < NOTABLE && ratio > 1 / NOTABLE) return false;
  if (ratio >= 2) return `${Number(ratio.toPrecision(2))} times the ${name}`;
  return `${Math.min(99, Math.round(Math.abs(ratio - 1) * 100))}% ${ratio > 1 ? 'higher' : 'lower'} ${name}`;
}
