import { describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { lostUpdate } from '../report/testing/cycles.js';
import type { RunFolder } from '../store/run-folder.js';
import { writePages } from './report-pages.js';

describe('writePages', () => {
  it('explains a cycle of transactions with its fault, and links to that from the report', async () => {
    const files = new Map<string, string>();
    const dir = '/no/where';
    const folder = { dir, path: (name: string) => `${dir}/${name}`, has: () => false, write: files.set.bind(files) };
    await writePages(folder as unknown as RunFolder, {
      ...lostUpdate(),
      history: History.from(lostUpdate().ops),
      trace: [],
    });
    expect(files.get('explain.html')).toMatch(/id="walk-bar".*T1 must come before T2.*at the time: pause/s);
    expect(files.get('report.html')).toContain('href="explain.html#finding=0"');
  });
});
