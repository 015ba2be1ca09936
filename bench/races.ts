/** Measures how soon default runs report the races of applications that need no fault. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { FILES } from '../runner/store/run-folder.js';
import { resultsSchema } from '../runner/store/schema.js';
import { isRunnerNote, NEWS } from '../src/history/notes.js';
import type { Op } from '../src/history/op.js';
import { NS_PER_S } from '../src/time/clock.js';
import { imagesFor } from './case-images.js';

export interface Application {
  readonly name: string;
  readonly compose: readonly string[];
  readonly testFile: string;
  readonly env: Readonly<Record<string, string>>;
  /** The tests that fail without any fault. */
  readonly races: readonly string[];
}

/** A server of tests/fixtures/races, with its bug. */
export function smallApplication(name: string, race: string, store?: string): Application {
  const files = store === undefined ? ['compose'] : ['compose', store];
  return {
    name,
    compose: files.map((file) => `tests/fixtures/races/${file}.yaml`),
    testFile: `tests/fixtures/races/${name}/app.faultline.mjs`,
    env: { CASE: name, BUG: '1' },
    races: [race],
  };
}

function example(name: string, ...races: readonly string[]): Application {
  const folder = `examples/${name}`;
  return { name, compose: [`${folder}/compose.yaml`], testFile: `${folder}/${name}.faultline.mjs`, env: {}, races };
}

export const APPLICATIONS: readonly Application[] = [
  smallApplication('half-done-loser', 'replies', 'postgres'),
  smallApplication('hang-hides-race', 'votes'),
  smallApplication('job-meets-request', 'mails', 'postgres'),
  smallApplication('late-verdict', 'votes'),
  smallApplication('rolled-back-write', 'books', 'mariadb'),
  smallApplication('same-number-twice', 'invoices'),
  smallApplication('unknown-protocol', 'coupon', 'mongo'),
  smallApplication('wrong-difference', 'tasks'),
  example('shop', 'stock', 'cart', 'transfers', 'invoices', 'prices'),
  example('gitea', 'assignees', 'comments'),
  example('redmine', 'logins'),
];

/** Runs the tests of the races, and stores the run below `results`. */
export async function testApplication(application: Application, results: string, flags: readonly string[] = []) {
  const { compose, testFile, races } = application;
  const env = { ...(await imagesFor(...compose)), ...application.env, FAULTLINE_PULL: 'never' };
  const target = ['--compose', compose.join(), '--app', testFile, '--tests', races.join()];
  return execa({ env, reject: false, all: true })`node bin/faultline.js test ${target} --results ${results} ${flags}`;
}

/** For each race, the seconds from the application's readiness to its report. A missed race has Infinity. */
export async function measureRaces(application: Application): Promise<readonly number[]> {
  const results = join('results', application.name);
  const { exitCode, all } = await testApplication(application, results);
  process.stderr.write(`${all}\n`);
  if (exitCode !== 1) return application.races.map(() => Infinity);

  const textOf = (file: string): string => readFileSync(join(results, 'latest', file), 'utf8');
  const { tests = [] } = resultsSchema.parse(JSON.parse(textOf(FILES.results)));
  const lines = textOf(FILES.history).trimEnd().split('\n');
  const events = lines.map((line) => JSON.parse(line) as Op);
  const hasFailed = (race: string): boolean =>
    tests.some(({ name, verdict }) => name === race && verdict === 'invalid');
  return application.races.map((race) => (hasFailed(race) ? secondsToReport(race, events) : Infinity));
}

/** A history begins once the application is ready. A failure that was not announced is reported at its end. */
function secondsToReport(race: string, events: readonly Op[]): number {
  const news = events.find((op) => isRunnerNote(op, NEWS) && String(op.value).startsWith(`${race} has failed`));
  const reportNs = (news ?? events.at(-1))?.time ?? Infinity;
  return (reportNs - (events[0]?.time ?? 0)) / NS_PER_S;
}
