import type { Exploration, ExploreProgress, ExploreResult } from '../../src/explore/index.js';
import { definitions } from '../../runner/shared/columns.js';
import { hang, plural, showCount, showTime } from '../../runner/shared/text.js';
import { runnable } from '../../runner/shared/invocation.js';

/** The model, bounds and bug of an exploration. */
export interface Explored {
  readonly model: string;
  readonly scope: Readonly<Record<string, number | boolean>>;
  readonly bug: string | undefined;
}

const LIMITS: Readonly<Record<NonNullable<ExploreResult['limit']>, string>> = {
  maxStates: 'there are more states than --max-states allows',
  timeMs: 'the time limit was reached',
  memoryBytes: 'the memory limit was reached',
};

/** Formats the statistics, the verdict and any counterexample as numbered steps. */
export function exploreText(explored: Explored, result: ExploreResult, width: number): string {
  const { distinct, generated, depth, queue, elapsedMs, collisionOdds, tableBytes } = result;
  const rows = [
    ['distinct states', showCount(distinct)],
    ['states generated', showCount(generated)],
    ['depth', showCount(depth)],
    ...(result.outcome === 'complete' ? [] : [['states left', showCount(queue)]]),
    [
      'time',
      showTime(elapsedMs * 1e6, 1) +
        (elapsedMs < 1 ? '' : ` (${showCount((1000 * distinct) / elapsedMs)} states per second)`),
    ],
    [
      'fingerprints',
      `${showCount(Math.ceil(tableBytes / 2 ** 20))} MiB; collision probability ${collisionOdds.toExponential(1)}`,
    ],
  ];
  return [
    ...hang(`${explored.model}: `, scopeText(explored), width),
    ...definitions(rows, width),
    '',
    ...verdictLines(result, width),
    '',
  ].join('\n');
}

/** Formats the settings and the result as JSON. */
export function exploreJson({ model, scope, bug }: Explored, result: ExploreResult): string {
  return `${JSON.stringify({ model, scope, ...(bug === undefined ? {} : { bug }), ...result }, null, 2)}\n`;
}

/** Formats the progress line. */
export function progressText({ distinct, generated, depth, queue, elapsedMs }: ExploreProgress): string {
  return (
    `depth ${depth}: ${showCount(distinct)} states, ${showCount(generated)} generated, ${showCount(queue)} left, ` +
    `${showCount((1000 * distinct) / Math.max(1, elapsedMs))} per second`
  );
}

/** Lists each model with its options, its bugs and an example command. */
export function explorationsText(models: readonly Exploration[], width: number): string {
  return models
    .map(({ name, description, numbers, switches, bugs }) => {
      const options = [
        ...Object.entries(numbers).map(([option, { help, defaultText }]) => [
          `--${kebab(option)} <n>`,
          `${help} (default: ${defaultText})`,
        ]),
        ...Object.entries(switches).map(([option, help]) => [`--${kebab(option)}`, help]),
      ];
      return [
        name,
        ...hang('  ', description, width),
        ...definitions(options, width),
        ...hang('  ', `Bugs (--bug): ${bugs.map((bug) => bug.name).join(', ')}.`, width),
        runnable(`  faultline explore ${name}\n`),
      ].join('\n');
    })
    .join('\n');
}

function verdictLines({ outcome, limit, counterexample }: ExploreResult, width: number): readonly string[] {
  if (outcome === 'complete') return hang('No violation: ', 'every state within this scope was explored.', width);
  if (counterexample === undefined)
    return hang(
      'Unknown: ',
      `${limit === undefined ? 'the search did not finish' : LIMITS[limit]}. No violation in the states explored so ` +
        'far.',
      width,
    );
  const { violated, steps } = counterexample;
  const digits = String(steps.length).length;
  return [
    ...hang('VIOLATED: ', `${violated}.`, width),
    `Shortest counterexample, ${plural(steps.length, 'step')}:`,
    '',
    ...steps.flatMap(({ label, changes }, i) => [
      ...hang(`${String(i + 1).padStart(digits)}. `, label, width),
      ...changes.flatMap((change) => hang(' '.repeat(digits + 4), change, width)),
    ]),
  ];
}

function scopeText({ scope, bug }: Explored): string {
  const parts = Object.entries(scope)
    .filter(([, value]) => value !== false)
    .map(([name, value]) => (value === true ? kebab(name) : `${kebab(name)} ${value}`));
  return [...parts, ...(bug === undefined ? [] : [`bug ${bug}`])].join(', ');
}

function kebab(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
