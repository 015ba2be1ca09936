import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { ROOT, sourceFiles } from './tests/source-files.js';

/** Tests that need more than Node.js, or more than a few seconds: `npm run test:live`. `npm test` runs the others. */
const LIVE = '**/*.live.test.ts';

/**
 * The slowest live tests. They start first, so that none runs alone at the end. The order pairs a file that needs the
 * processor with one that mostly waits.
 */
const LONG = [
  'tests/compose',
  'tests/ssh',
  'tests/install',
  'tests/doctor-system',
  'tests/adapter',
  'tests/docker',
  'tests/attach',
  'tests/rabbitmq',
  'tests/mariadb',
  'tests/browser/',
  'tests/docs',
  'tests/simulation',
  'tests/end-to-end',
  'tests/redis',
  'tests/etcd',
  'tests/suite',
  'tests/campaign',
  'tests/nightly',
  'tests/failover',
  'tests/slow-system',
  'tests/links',
  'tests/manual',
  'tests/single-node',
  'tests/schedules',
  'tests/nats',
  'tests/answer',
  'tests/determinism',
  'nemeses/',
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
 * priority while the other live tests wait for real nodes. The two exceptions measure time and memory.
 */
const COMPUTING = /^(checkers\/(?!linearizable\/(corpora|memory))|systems\/paxos\/(core|explore|server\/simulated))/;

const textOf = (name: string): string => readFileSync(join(ROOT, name), 'utf8');

const SHARED = sourceFiles()
  .filter((name) => SHARING.test(name) && /(?<!\.live)\.test\.ts$/.test(name))
  .filter((name) => !GLOBAL_CHANGE.test(textOf(name)));

/** `npm run test:long` loads only the files that have longer runs. */
const LIVE_FILES = sourceFiles()
  .filter((name) => name.endsWith('.live.test.ts'))
  .filter((name) => process.env['LONG_RUNS'] !== '1' || textOf(name).includes('longerRuns'));

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number =>
      (LONG.findIndex((name) => moduleId.includes(`/${name}`) && moduleId.includes('.live.')) + LONG.length + 1) %
      (LONG.length + 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

const globalSetup = 'tests/bare-path.ts';

export default defineConfig({
  test: {
    projects: [
      { extends: true, test: { name: 'quick', include: ['**/*.test.ts'], exclude: [LIVE, ...SHARED], globalSetup } },
      { extends: true, test: { name: 'quick-shared', include: SHARED, isolate: false, globalSetup } },
      { extends: true, test: { name: 'live', include: LIVE_FILES.filter((name) => !COMPUTING.test(name)) } },
      {
        extends: true,
        test: {
          name: 'live-computing',
          include: LIVE_FILES.filter((name) => COMPUTING.test(name)),
          testTimeout: 900_000,
        },
      },
    ],
    exclude: ['dist/**', 'node_modules/**', 'results/**'],
    setupFiles: ['tests/seed.ts', 'tests/hide-logins.ts'],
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
    // The live tier's scripts lower this to 2, because its tests share one Docker engine and start many servers.
    maxWorkers: availableParallelism(),
    /** The number of concurrent tests in a file. Some start three nodes each. */
    maxConcurrency: 3,
    sequence: { sequencer: LongestFirst },
  },
});
