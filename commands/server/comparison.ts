import { groupBy } from '../../src/history/group-by.js';
import { defined } from '../../runner/shared/defined.js';
import { showCount, showMs, showValue } from '../../runner/shared/text.js';
import type { StoredFault, StoredResults } from '../../runner/store/schema.js';
import { showLength } from './axis.js';
import { showRate } from './run-columns.js';
import type { RunFiles } from './run-files.js';

/** A row of a comparison: a property and its value in each run. */
export interface ComparedRow {
  readonly name: string;
  readonly values: readonly [string, string];
  readonly differs: boolean;
  /** The change from the first figure to the second, such as `+12%` or `×21`. */
  readonly change?: string;
}

/** Undefined for a run that has not finished. */
type Results = StoredResults | undefined;
type Figure = number | null | undefined;
type CountsOf = (results: StoredResults) => readonly (readonly [name: string, count: number])[];

/** Shown for a missing or unmeasured value. */
const NONE = '–';
/** From this ratio on, a change is shown as a factor instead of a percentage. */
const MANY_TIMES = 5;
/** These fields differ between any two runs, or duplicate other fields. */
const NOT_COMPARED = [
  'rounds',
  'families',
  'sequences',
  'format',
  'command',
  'origin',
  'nemesisTraits',
  'leftOut',
  'timing',
  'systemOptions.bugs',
];
/** The fields that say what was tested come first, whatever their order in the plan. */
const LEADING_FIELDS = ['seed', 'suite', 'system', 'systemOptions', 'bugs', 'cluster', 'nodes', 'workload', 'faults'];

/** The settings of the runs. */
export function comparePlans(first: RunFiles, second: RunFiles): readonly ComparedRow[] {
  const one = settingsOf(first);
  const other = settingsOf(second);
  const names = [...one.keys(), ...other.keys()];
  const leading = LEADING_FIELDS.flatMap((field) => names.filter((name) => name.split('.')[0] === field));
  return [...new Set([...leading, ...names])].map((name) => row(name, one.get(name) ?? NONE, other.get(name) ?? NONE));
}

/** Figures of the runs, with the change from the first to the second. */
export function compareFigures(first: Results, second: Results): readonly ComparedRow[] {
  const figure = (name: string, show: (value: number) => string, of: (results: StoredResults) => Figure): ComparedRow =>
    measured(name, show, first && of(first), second && of(second));
  const share = (value: number): string => `${(value * 100).toFixed(0)}%`;
  return [
    figure('ok per second', showRate, ({ figures }) => figures?.okPerSecond),
    figure('median latency', showMs, ({ figures }) => figures?.p50Ms),
    figure('p99 latency', showMs, ({ figures }) => figures?.p99Ms),
    figure('ok during faults', share, ({ figures }) => figures?.okDuringFaults),
    figure('ok otherwise', share, ({ figures }) => figures?.okOtherwise),
    figure('recovery time', showMs, ({ figures }) => figures?.recoveryMs),
    ...((first ?? second)?.tests ? [] : [figure('leader changes', showCount, ({ leaderChanges }) => leaderChanges)]),
    figure('events', showCount, ({ events }) => events),
    figure('duration', showMs, ({ durationMs }) => durationMs),
    figure('time to check', showMs, ({ checkMs }) => checkMs),
  ];
}

/** Compares the number of operations by function and outcome. */
export function compareOperations(first: Results, second: Results): readonly ComparedRow[] {
  const counts: CountsOf = ({ operations }) =>
    operations.flatMap(({ f, ok, fail, info }) => [
      [`${f} ok`, ok],
      [`${f} failed`, fail],
      [`${f} unknown`, info],
    ]);
  return compareCounts(counts, first, second);
}

/** Compares how many faults were injected and how many took effect, by nemesis and kind. */
export function compareFaults(first: Results, second: Results): readonly ComparedRow[] {
  const one = faultsOf(first);
  const other = faultsOf(second);
  return [...new Set([...one.keys(), ...other.keys()])]
    .sort()
    .map((name) => row(name, one.get(name) ?? NONE, other.get(name) ?? NONE));
}

/** Compares the nodes' counters. */
export function compareExercised(first: Results, second: Results): readonly ComparedRow[] {
  return compareCounts(({ exercised = {} }) => Object.entries(exercised), first, second);
}

/** Compares the result of each test of an application, and of each checker. */
export function compareCheckers({ results: first }: RunFiles, { results: second }: RunFiles): readonly ComparedRow[] {
  const words = (results: Results, name: string): string => {
    const checker = results?.checkers.find((one) => one.name === name);
    if (checker === undefined) return NONE;
    const { valid, summary } = checker;
    if (typeof valid === 'string') return `${valid}: ${summary}`;
    return `${valid ? 'ok' : 'failed'}: ${summary}`;
  };
  const names = new Set([...(first?.checkers ?? []), ...(second?.checkers ?? [])].map(({ name }) => name));
  return [
    ...compareTests(first, second),
    ...[...names].map((name) => row(name, words(first, name), words(second, name))),
  ];
}

function compareTests(first: Results, second: Results): readonly ComparedRow[] {
  const words = (results: Results, name: string): string => {
    const test = results?.tests?.find((one) => one.name === name);
    if (test === undefined) return NONE;
    return { valid: 'passed', invalid: `failed: ${test.text}`, unknown: `unknown: ${test.text}` }[test.verdict];
  };
  const names = new Set([...(first?.tests ?? []), ...(second?.tests ?? [])].map(({ name }) => name));
  return [...names].map((name) => row(`test ${name}`, words(first, name), words(second, name)));
}

function compareCounts(countsOf: CountsOf, first: Results, second: Results): readonly ComparedRow[] {
  const one = new Map(first && countsOf(first));
  const other = new Map(second && countsOf(second));
  const names = new Set([...one.keys(), ...other.keys()]);
  return [...names].map((name) => measured(name, showCount, one.get(name), other.get(name)));
}

function faultsOf(results: Results): ReadonlyMap<string, string> {
  const kinds = groupBy(results?.faults ?? [], ({ nemesis, kind }) => `${nemesis} ${kind}`);
  const effective = (faults: readonly StoredFault[]): number => faults.filter(({ effect }) => effect?.observed).length;
  return new Map([...kinds].map(([name, faults]) => [name, `${effective(faults)} of ${faults.length} took effect`]));
}

function measured(name: string, show: (value: number) => string, first: Figure, second: Figure): ComparedRow {
  const shown = (value: Figure): string => (value === null || value === undefined ? NONE : show(value));
  const compared = row(name, shown(first), shown(second));
  if (!compared.differs || !first || second === null || second === undefined) return compared;
  if (second / first >= MANY_TIMES) return { ...compared, change: `×${showCount(second / first)}` };
  const percent = Math.round((second / first - 1) * 100);
  return percent === 0
    ? compared
    : { ...compared, change: `${percent > 0 ? '+' : '−'}${showCount(Math.abs(percent))}%` };
}

function row(name: string, first: string, second: string): ComparedRow {
  return { name, values: [first, second], differs: first !== second };
}

function settingsOf({ plan, run }: RunFiles): ReadonlyMap<string, string> {
  if (plan === undefined) return new Map();
  const { nemeses, timeMs, leastTimeMs, script, ...rest } = plan;
  const scripted = script && { operations: script.load?.length, faults: script.round?.steps.length };
  return plannedOf({
    ...defined({ revision: run?.revision, script: scripted && defined(scripted) }),
    faults: nemeses,
    time: leastTimeMs === undefined ? showLength(timeMs) : `${showLength(leastTimeMs)} to ${showLength(timeMs)}`,
    ...rest,
  });
}

/** Flattens a plan into settings with dotted names, such as `systemOptions.reads`. */
function plannedOf(plan: object, above = ''): ReadonlyMap<string, string> {
  const entries = Object.entries(plan).filter(([name]) => !NOT_COMPARED.includes(above + name));
  return new Map(
    entries.flatMap(([name, value]: [string, unknown]) =>
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? [...plannedOf(value, `${above}${name}.`)]
        : [[`${above}${name}`, showPlanned(value)] as const],
    ),
  );
}

function showPlanned(value: unknown): string {
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value.join(', ') || 'none';
  return typeof value === 'string' ? value : showValue(value, 300);
}
