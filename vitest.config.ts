// CONTRIBUTING.md describes the tiers and the tags.
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { groupBy } from './src/history/group-by.js';
import { BUILT_MODULE, builtModules } from './tests/support/built-modules.js';
import { startingOrder } from './tests/support/file-order.js';
import { ROOT, testFiles, type Tier } from './tests/support/source-files.js';

/** Tests with the tag `long` run only in `npm run test:long`, which sets this variable. */
const isLongRun = process.env['LONG_RUNS'] === '1';
const LONG_MARK = /@module-tag long|tags: 'long'|\['long'\]|longerRuns|longIf|BOTH_TIERS/;
const TAGS = ['long', 'essential', 'own-process', 'heavy', 'waiting'];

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
  tags: TAGS.map((name) => ({ name })),
  // A tag's own `skip` would not do, because `it.skipIf(false)` overrides it.
  tagsFilter: isLongRun ? [] : ['!long'],
  exclude: ['dist/**', 'node_modules/**', 'results/**'],
  setupFiles: ['tests/support/seed.ts', 'tests/support/hide-logins.ts', 'tests/support/listeners.ts'],
  // A larger young generation means fewer garbage collections.
  execArgv: ['--max-semi-space-size=64'],
  // Extra certificates triple the start-up time of every Node process. Only npm needs them, in the install test.
  env: {
    NODE_EXTRA_CA_CERTS: '',
    REGISTRY_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '',
    FAULTLINE_PULL: 'never',
    // A test of one bug is done once it has found that. The tests of lives ask for more.
    FAULTLINE_LIVES: '1',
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
  const options = { ...COMMON, ...timeouts, globalSetup: 'tests/support/bare-path.ts' };
  const setupFiles = [...COMMON.setupFiles, 'tests/support/leaks.ts'];
  return [
    { plugins, test: { ...options, name: tier, include: sharing, isolate: false, setupFiles } },
    { test: { ...options, name: `${tier}-own-process`, include: separate } },
  ];
}

/** The live files that mostly wait run after the others, and three at a time. Their long tests can be much busier. */
function liveProjects() {
  const files = testFiles('live').filter(hasTestsToRun);
  const waiting = isLongRun ? [] : files.filter((name) => hasFileTag(name, 'waiting'));
  const busy = files.filter((name) => !waiting.includes(name));
  const threeAtATime = { maxWorkers: 3, sequence: { groupOrder: 1 } };
  return [
    { plugins, test: { ...COMMON, name: 'live', include: busy } },
    { plugins, test: { ...COMMON, ...threeAtATime, name: 'live-waiting', include: waiting } },
  ];
}

const PROJECTS = [
  ...sharingProjects('quick'),
  // CI gives these only the processor time that the live tests leave over.
  ...sharingProjects('slow', { testTimeout: 900_000, hookTimeout: 900_000, expect: { poll: { timeout: 600_000 } } }),
  ...liveProjects(),
];

/** The seconds that each live and slow file took in CI. */
const TIMES = JSON.parse(textOf('tests/file-times.json')) as Record<string, number>;

function describeFile(specification: TestSpecification) {
  const name = relative(ROOT, specification.moduleId);
  return { specification, seconds: TIMES[name], isHeavy: hasFileTag(name, 'heavy') };
}

class SlowestFirst extends BaseSequencer {
  /** The files of a project stay together, because only neighbors can share a process. */
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const files = (await super.sort(specifications)).map(describeFile);
    const projects = groupBy(files, ({ specification }) => specification.project.name);
    return [...projects.values()].flatMap(startingOrder).map(({ specification }) => specification);
  }
}

/** Vitest silently ignores this option if the configuration names a sequencer. */
const isShuffled = process.argv.some((word) => word.startsWith('--sequence.shuffle'));

export default defineConfig({
  test: {
    projects: PROJECTS,
    ...COMMON,
    globalSetup: 'tests/support/process-deaths.ts',
    sequence: isShuffled ? {} : { sequencer: SlowestFirst },
  },
});
