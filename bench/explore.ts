import { exploreToEnd, type ExploreResult } from '../src/internal.js';
import { explorations } from '../runner/registry/built-ins.js';

interface Row {
  readonly model: string;
  readonly numbers: Readonly<Record<string, number>>;
  readonly switches?: readonly string[];
  /** Distinct and generated states, where they are known. */
  readonly golden?: readonly [distinct: number, generated: number];
}

const ROWS: readonly Row[] = [
  { model: 'single-decree', numbers: {}, golden: [3921, 23_563] },
  { model: 'single-decree', numbers: { ballots: 3 }, golden: [185_369, 1_361_380] },
  { model: 'single-decree', numbers: { ballots: 4 }, switches: ['ownValues'], golden: [3_122_593, 26_226_605] },
  { model: 'single-decree', numbers: { ballots: 4 }, golden: [8_220_065, 70_696_917] },
  { model: 'core', numbers: {}, golden: [131_163, 2_190_663] },
];

/**
 * Times the explorations and checks their state counts. The largest is single-decree Paxos with four ballots, at 8
 * million states.
 */
export function benchExplore(): void {
  for (const { model, numbers, switches = [], golden } of ROWS) {
    const run = explorations[model]?.begin({ numbers, switches: new Set(switches) });
    if (run === undefined) throw new Error(`no model ${model}`);
    const result = exploreToEnd(
      run.run({}, { now: () => performance.now(), memoryBytes: () => process.memoryUsage.rss() }),
    );
    const matches = golden === undefined || (golden[0] === result.distinct && golden[1] === result.generated);
    const warning = matches ? '' : `; EXPECTED ${golden.join(' and ')}`;
    process.stdout.write(`${model} ${JSON.stringify(run.scope)}: ${rowText(result)}${warning}\n`);
  }
}

function rowText({ distinct, generated, depth, elapsedMs }: ExploreResult): string {
  return (
    `${distinct} distinct, ${generated} generated, depth ${depth}, ${(elapsedMs / 1000).toFixed(1)} s, ` +
    `${Math.round((1000 * generated) / elapsedMs)} generated per second`
  );
}
