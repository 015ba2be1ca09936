// CONTRIBUTING.md describes the tiers and the tags.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { BUILT_MODULE, builtModules } from './tests/built-modules.js';
import { ROOT, testFiles, type Tier } from './tests/source-files.js';

/** Tests with the tag `long` run only in `npm run test:long`, which sets this variable. */
const isLongRun = process.env['LONG_RUNS'] === '1';
const LONG_MARK = /@module-tag long|tags: 'long'|\['long'\]|longerRuns|BOTH_TIERS/;

/**
 * The slowest live tests. They start first, so that none runs alone at the end. The order pairs a file that needs the
 * processor with one that mostly waits, and keeps the heaviest apart.
 */
const SLOWEST = [
  'tests/readme',
  'tests/kube',
  'tests/two-tiers',
  'tests/cases',
  'tests/shop',
  'tests/races',
  'tests/docs',
  'tests/attach',
  'tests/secrets',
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

const textOf = (name: string): string => readFileSync(join(ROOT, name), 'utf8');
const hasFileTag = (name: string, tag: string): boolean => textOf(name).includes(`// @module-tag ${tag}\n`);

/** Loading a file takes time, even if all its tests are skipped. */
function hasTestsToRun(name: string): boolean {
  return isLongRun ? LONG_MARK.test(textOf(name)) : !hasFileTag(name, 'long');
}

/** The scripts in package.json build first, and then set this mode. Without it, unit tests need no build. */
const plugins = process.argv.includes('--mode=built') ? [builtModules] : [];

const COMMON = {
  server: { deps: { external: [BUILT_MODULE] } },
  tags: [{ name: 'long', skip: !isLongRun }, { name: 'essential' }, { name: 'own-process' }],
  exclude: ['dist/**', 'node_modules/**', 'results/**'],
  setupFiles: ['tests/seed.ts', 'tests/hide-logins.ts', 'tests/listeners.ts'],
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
  /** The number of concurrent tests in a file. Some start three nodes each. */
  maxConcurrency: 3,
};

/**
 * Loading the modules takes longer than most tests do, so the files of a tier share a process unless they opt out.
 * Those that do also get the sources in any mode, because compiled modules cannot be mocked.
 */
function sharingProjects(tier: Tier, timeouts = {}) {
  const files = testFiles(tier).filter(hasTestsToRun);
  const separate = files.filter((name) => hasFileTag(name, 'own-process'));
  const sharing = files.filter((name) => !separate.includes(name));
  const options = { ...COMMON, ...timeouts, globalSetup: 'tests/bare-path.ts' };
  const setupFiles = [...COMMON.setupFiles, 'tests/leaks.ts'];
  return [
    { plugins, test: { ...options, name: tier, include: sharing, isolate: false, setupFiles } },
    { test: { ...options, name: `${tier}-own-process`, include: separate } },
  ];
}

const PROJECTS = [
  ...sharingProjects('quick'),
  // CI gives these only the processor time that the live tests leave over.
  ...sharingProjects('slow', { testTimeout: 900_000, hookTimeout: 900_000, expect: { poll: { timeout: 600_000 } } }),
  { plugins, test: { ...COMMON, name: 'live', include: testFiles('live').filter(hasTestsToRun) } },
];

function rank({ moduleId }: TestSpecification): number {
  const index = SLOWEST.findIndex((name) => moduleId.endsWith(`/${name}.live.test.ts`));
  return index === -1 ? SLOWEST.length : index;
}

class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

/** Vitest silently ignores this option if the configuration names a sequencer. */
const isShuffled = process.argv.some((word) => word.startsWith('--sequence.shuffle'));

export default defineConfig({
  test: {
    projects: PROJECTS,
    ...COMMON,
    sequence: isShuffled ? {} : { sequencer: SlowestFirst },
  },
});
