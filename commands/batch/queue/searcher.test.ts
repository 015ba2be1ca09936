import { expect, it, onTestFinished } from 'vitest';
import type { Search } from './messages.js';
import { Searcher } from './searcher.js';

it("starts its process with Node's flags, such as a loader", async () => {
  const { execArgv } = process;
  onTestFinished(() => void (process.execArgv = execArgv));
  process.execArgv = ['--import', 'data:text/javascript,process.exit(7)'];
  using searcher = new Searcher({ threads: 1, plugins: [], configFile: undefined });
  const chunk = { number: 0, seed: 0, runs: 1 };
  expect(await searcher.searchAlone({} as Search, chunk, new AbortController().signal)).toEqual({
    error: 'its process exited with code 7',
    died: true,
  });
});
