import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { ROOT, sourceFiles } from './tests/source-files.js';

/** Tests that need more than Node.js, or more than a few seconds: `npm run test:live`. `npm test` runs the others. */
const LIVE = '**/*.live.test.ts';

/** Live tests with the tag `long` run only in `npm run test:long`, which sets this variable. */
const isLongRun = process.env['LONG_RUNS'] === '1';
const LONG_MARK = /@module-tag long|tags: 'long'|\['long'\]|longerRuns|BOTH_TIERS/;

/**
 * The slowest live tests. They start first, so that none runs alone at the end. The order pairs a file that needs the
 * processor with one that mostly waits, and keeps the heaviest apart.
 */
const SLOWEST = [
  'tests/compose',
  'tests/docs',
  'tests/attach',
  'tests/cases',
  'tests/docker',
  'tests/end-to-end',
  'clusters/shared/links/queues',
  'tests/rabbitmq',
  'clusters/docker/cluster',
  'clusters/shared/links/lease',
  'clusters/docker/compose/start/provision',
  'tests/ssh',
  'tests/mariadb',
  'tests/power-databases',
];

/**
 * Quick tests in these folders share a process, because loading the modules takes longer than most of them do. Every
 * other file gets a new process. The tests of the simulator, for example, leave virtual clocks running.
 */
const SHARING = /^(src|workloads|checkers|tests|app(?!\/deployed)|clusters\/(docker|shared)|systems(?!\/.*server\/))\//;
/** Signs that a test changes global state, and therefore needs its own process in any folder. */
const GLOBAL_CHANGE = /vi\.(mock|stub|useFake)|--plugin|usePlugins|--client|\bgc\b|chdir|process\.env\S* = /;

/**
 * Live tests that only compute, so that it does not matter how little of the processor they get. CI runs them at a low
 * priority while the other live tests wait for real nodes.
 */
const COMPUTING = [
  /^app\/formats\//,
  // The two exceptions measure time and memory.
  /^checkers\/(?!linearizable\/(corpora|memory))/,
  /^systems\/paxos\/(core|explore|server\/simulated)/,
  /^tests\/(answer|determinism|divided-search|failover|schedules|searches|simulation|steering|storm)\./,
  /^tests\/(audits|check-advice|saved-histories|simulated-early-end)\./,
];

const textOf = (name: string): string => readFileSync(join(ROOT, name), 'utf8');
const onlyComputes = (name: string): boolean => COMPUTING.some((pattern) => pattern.test(name));
const hasLongTests = (name: string): boolean => LONG_MARK.test(textOf(name));

const SHARED = sourceFiles()
  .filter((name) => SHARING.test(name) && /(?<!\.live)\.test\.ts$/.test(name))
  .filter((name) => !GLOBAL_CHANGE.test(textOf(name)));

/** Loading a file takes time, even if all its tests are skipped. */
function hasTestsToRun(name: string): boolean {
  return isLongRun ? hasLongTests(name) : !textOf(name).includes('@module-tag long');
}

const LIVE_FILES = sourceFiles()
  .filter((name) => name.endsWith('.live.test.ts'))
  .filter(hasTestsToRun);

function rank({ moduleId }: TestSpecification): number {
  const index = SLOWEST.findIndex((name) => moduleId.endsWith(`/${name}.live.test.ts`));
  return index === -1 ? SLOWEST.length : index;
}

class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

const globalSetup = 'tests/bare-path.ts';

export default defineConfig({
  test: {
    projects: [
      { extends: true, test: { name: 'quick', include: ['**/*.test.ts'], exclude: [LIVE, ...SHARED], globalSetup } },
      { extends: true, test: { name: 'quick-shared', include: SHARED, isolate: false, globalSetup } },
      { extends: true, test: { name: 'live', include: LIVE_FILES.filter((name) => !onlyComputes(name)) } },
      {
        extends: true,
        test: {
          name: 'live-computing',
          include: LIVE_FILES.filter(onlyComputes),
          testTimeout: 900_000,
          hookTimeout: 900_000,
        },
      },
    ],
    tags: [{ name: 'long', skip: !isLongRun }],
    exclude: ['dist/**', 'node_modules/**', 'results/**'],
    setupFiles: ['tests/seed.ts', 'tests/hide-logins.ts', 'tests/forget-secrets.ts'],
    // A larger young generation means fewer garbage collections.
    execArgv: ['--max-semi-space-size=64'],
    // Extra certificates triple the start-up time of every Node process. Only npm needs them, in the install test.
    env: {
      NODE_EXTRA_CA_CERTS: '',
      REGISTRY_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '',
      FAULTLINE_PULL: 'never',
    },
    // These only end a hang. A busy machine can make a test several times slower.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    // The live tier's scripts lower this to 2. Two of its files keep about one and a half cores busy.
    maxWorkers: availableParallelism(),
    /** The number of concurrent tests in a file. Some start three nodes each. */
    maxConcurrency: 3,
    sequence: { sequencer: SlowestFirst },
  },
});
