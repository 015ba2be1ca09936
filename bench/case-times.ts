/** Measures how often and how soon the command in a case's README finds the case. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { isNamed } from '../runner/shared/finding-names.js';
import { resultsSchema } from '../runner/store/schema.js';
import { suiteSchema } from '../src/options/suite-schema.js';

/** Returns a line such as "4 of 5, median 31 s: 30 31 -95 33 29". A minus marks a run that missed the case. */
export async function measureCase(folder: string, runs: number, env: Record<string, string>): Promise<string> {
  const flags = [...flagsOf(folder), '--json', '--results', resolve('results')];
  const faultline = execa({ cwd: folder, env, reject: false, stderr: 'inherit' });
  const found: number[] = [];
  const all: number[] = [];
  for (let run = 0; run < runs; run++) {
    const { stdout, durationMs } = await faultline`node ${resolve('bin/faultline.js')} test ${flags}`;
    const seconds = Math.round(durationMs / 1000);
    const isFound = showsCase(folder, stdout);
    if (isFound) found.push(seconds);
    all.push(isFound ? seconds : -seconds);
  }
  const median = found.toSorted((a, b) => a - b)[Math.floor(found.length / 2)];
  return `${found.length} of ${runs}, median ${median ?? '-'} s: ${all.join(' ')}`;
}

function flagsOf(folder: string): readonly string[] {
  const readme = readFileSync(join(folder, 'README.md'), 'utf8');
  const [, flags = ''] = /^npx faultline test (.*?)(?: +#.*)?$/m.exec(readme.replace(/ \\\n\s*/g, ' ')) ?? [];
  return flags.split(' ');
}

/** Whether the output of `test --json` has what the first entry of the case's suite expects. */
function showsCase(folder: string, output: string): boolean {
  const [unsafe] = suiteSchema.parse(parse(readFileSync(join(folder, 'suite.yaml'), 'utf8'))).entries;
  const { data: results } = resultsSchema.safeParse((JSON.parse(output || '{}') as { results?: unknown }).results);
  if (results?.verdict !== 'invalid') return false;
  const finding = unsafe?.finding;
  if (finding === undefined) return results.kind === 'liveness';
  const violations = results.checkers.filter(({ valid }) => valid === false).flatMap(({ anomalies }) => anomalies);
  return violations.some((each) => isNamed(each, finding));
}
