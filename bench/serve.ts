import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { browserApp } from '../app/server/app.js';
import { storeRuns } from '../app/server/testing/stored-runs.js';
import { realClock } from '../src/time/clock.js';

const RUNS = 10_000;
const PAGES = ['/', '/?q=paxos+partition&verdict=invalid&sort=-p99', '/trends'];

/** Measures the results browser's startup and page times for many runs, with and without an index. */
export async function benchServe(): Promise<void> {
  for (const index of [true, false]) {
    const root = mkdtempSync(join(tmpdir(), 'faultline-bench-serve-'));
    try {
      storeRuns(root, { count: RUNS, index });
      process.stdout.write(`${RUNS} stored runs, ${index ? 'with' : 'without'} an index\n`);
      let from = performance.now();
      const report = (what: string): void => {
        process.stdout.write(`  ${(performance.now() - from).toFixed(0).padStart(6)} ms  ${what}\n`);
        from = performance.now();
      };
      const app = browserApp({ root, local: true, clock: realClock(), signal: new AbortController().signal });
      report('startup');
      for (const page of PAGES) {
        await (await app.request(page)).text();
        report(page);
      }
    } finally {
      rmSync(root, { recursive: true, force: true });
    }
  }
}
