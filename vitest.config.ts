import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Files that take minutes, as they wait for real nodes or a browser. They begin first, so that none is left alone at
 * the end: two at a time, of which only one asks much of the processors.
 */
const LONG = [
  'tests/ssh',
  'tests/doctor-system',
  'tests/adapter',
  'tests/docker',
  'tests/browser/',
  'tests/docs',
  'tests/simulation',
  'tests/end-to-end',
  'tests/redis',
  'tests/etcd',
  'tests/suite',
  'tests/nightly',
  'nemeses/',
];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number =>
      (LONG.findIndex((name) => moduleId.includes(`/${name}`)) + LONG.length + 1) % (LONG.length + 1);
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  test: {
    include: ['**/*.test.ts'],
    exclude: ['dist/**', 'node_modules/**', 'results/**'],
    setupFiles: ['tests/seed.ts'],
    testTimeout: 30_000,
    hookTimeout: 30_000,
    maxWorkers: 2,
    /** Tests of one file that run at once: some have three nodes each. */
    maxConcurrency: 3,
    sequence: { sequencer: LongestFirst },
  },
});
