import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lines, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const LOST_UPDATE = lines(
  '{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:append :x 1]]}',
  '{:process 1, :type :invoke, :f :txn, :value [[:r :x nil] [:append :x 2]]}',
  '{:process 0, :type :ok, :f :txn, :value [[:r :x []] [:append :x 1]]}',
  '{:process 1, :type :ok, :f :txn, :value [[:r :x []] [:append :x 2]]}',
);
const WITHOUT_TIME = lines('r(1,0,1,1)', 'w(1,1,1,1)', 'r(1,0,2,2)', 'w(1,2,2,2)');

describe('check --explain at an isolation level', () => {
  it.each([
    ['a file', file('lost.edn', LOST_UPDATE), 'list-append', 2],
    ['standard input', '-', 'list-append', 0],
    ['a format without time', file('lost.txt', WITHOUT_TIME), 'multi-register', 0],
  ])('draws the cycle in %s, with bars only if their times are known', async (name, source, model, bars) => {
    const path = join(folder, `${name}.html`);
    const argv = ['check', source, '--model', model, '--promise', 'snapshot-isolation', '--explain', path];
    expect((await run(argv, LOST_UPDATE)).code).toBe(1);
    const page = readFileSync(path, 'utf8');
    expect(page).toMatch(/breaks snapshot isolation.*id="walk-bar".*lost update \(G-single\).*T1 before T2 before T1/s);
    expect(page.split('class="call"').length - 1).toBe(bars);
  });
});
