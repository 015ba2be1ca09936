import { execa } from 'execa';
import { readFileSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { browserRouter } from '../../commands/server/browser.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { readIndex, storedRuns } from '../../runner/store/run-index.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { realClock } from '../../src/time/clock.js';
import { faultline, scratchFolder } from '../support/command.js';

// Never record the archive again: add another one for each new format.
describe('runs that version 0.1.0 stored', () => {
  const RUNS = [
    ['paxos-append/20261218T171157.137Z-12', 1],
    ['paxos-register/20261218T171236.704Z-13', 1],
    ['paxos-register/20261218T175835.299Z-21', 2],
    ['paxos-register/20261218T175908.191Z-33', 0],
    ['synod-consensus/20261218T175913.322Z-34', 0],
  ] as const;
  const root = scratchFolder().folder;
  beforeAll(async () => {
    await execa('tar', ['xzf', join(import.meta.dirname, '../fixtures/regressions/runs-0.1.0.tgz'), '-C', root]);
  });

  it.each(RUNS)('%s opens with every field', (dir) => {
    const folder = RunFolder.open(join(root, dir));
    for (const file of ['run', 'plan', 'results'] as const) {
      expect(folder[file]()).toMatchObject(JSON.parse(readFileSync(folder.path(`${file}.json`), 'utf8')) as object);
    }
  });

  it.each(RUNS)('%s gets the same verdict, operations and faults', async (dir, code) => {
    const { exitCode, stdout } = await faultline('check', join(root, dir), '--json');
    expect(exitCode).toBe(code);
    const { verdict, events, operations, faults } = RunFolder.open(join(root, dir)).results();
    const results = JSON.parse(stdout) as StoredResults;
    expect(results).toMatchObject({ verdict, events, operations });
    expect(results.faults).toHaveLength(faults.length);
  });

  it('are listed alike with and without the index', () => {
    expect([...readIndex(root).keys()]).toEqual(RUNS.map(([dir]) => dir));
    expect(storedRuns(root, new Map())).toMatchObject(storedRuns(root));
  });

  it('are served at the released routes', async () => {
    const app = browserRouter({ root, local: true, clock: realClock(), signal: new AbortController().signal });
    const ofRuns = RUNS.flatMap(([dir]) => [`/runs/${dir}`, `/files/${dir}/plan.json`, `/zip/${dir}.zip`]);
    for (const route of ['/', '/trends', `/compare?run=${RUNS[0][0]}&run=${RUNS[1][0]}`, ...ofRuns]) {
      const response = await app.request(route, { headers: { host: 'localhost' } });
      expect(response.status, route).toBe(200);
      await response.arrayBuffer();
    }
  });
});

describe('format numbers', () => {
  const root = scratchFolder().folder;
  const run = join(root, 'latest');
  const history = join(run, 'history.ndjson');
  let journal = '';
  beforeAll(async () => {
    await faultline(
      'test',
      '--cluster',
      'sim',
      '--seed',
      '1',
      '--nemesis',
      'kill/all',
      '--time',
      '3s',
      '--results',
      root,
    );
    journal = readFileSync(history, 'utf8');
  });
  const elsewhere = scratchFolder().folder;

  it('are in the first event only', () => {
    expect(JSON.parse(journal.slice(0, journal.indexOf('\n')))).toMatchObject({ index: 0, format: 1 });
    expect(journal.match(/"format":/g)).toHaveLength(1);
  });

  it('make no difference to a replay', async () => {
    writeFileSync(history, journal.replace(',"format":1', ''));
    expect((await faultline('replay', run, '--results', elsewhere)).stderr).toContain(
      'the same history, byte for byte',
    );
  });

  it('replay alike without the notes that a leader stopped leading, which older versions did not write', async () => {
    const lines = journal.split('\n').filter((line) => !line.includes('"f":"leading"'));
    writeFileSync(history, lines.map((line, index) => line.replace(/\d+/, `${index}`)).join('\n'));
    expect((await faultline('replay', run, '--results', elsewhere)).stderr).toContain('the same history, apart from');
  });

  it('keep a newer history from being misread', async () => {
    writeFileSync(history, journal.replace('"format":1', '"format":2'));
    for (const argv of [[run], [history, '--model', 'cas-register']]) {
      const { exitCode, stderr } = await faultline('check', ...argv);
      expect(exitCode).toBe(254);
      expect(stderr).toContain('the history has format 2');
    }
  });

  it('keep a newer index row from being misread', () => {
    const index = join(root, 'index.ndjson');
    expect(readIndex(root).size).toBe(1);
    writeFileSync(index, readFileSync(index, 'utf8').replace('"format":1', '"format":2'));
    expect(readIndex(root).size).toBe(0);
    expect(storedRuns(root).rows).toHaveLength(1);
  });
});

describe('a run that was killed', () => {
  const root = scratchFolder().folder;

  it('gets its report from check, with the revision at the top, and keeps its history', async () => {
    await faultline('test', '--cluster', 'sim', '--seed', '1', '--time', '2s', '--revision', '<v1>', '--results', root);
    const file = (name: string): string => join(root, 'latest', name);
    for (const name of readdirSync(file('.'))) if (/html|results/.test(name)) rmSync(file(name));
    rmSync(join(root, 'index.ndjson'));
    const history = readFileSync(file('history.ndjson'), 'utf8').slice(0, 5000);
    writeFileSync(file('history.ndjson'), history);
    utimesSync(file('history.ndjson'), 0, 0);
    expect((await faultline('list', '--results', root)).stderr).toContain(' check FOLDER');
    const { exitCode, stdout } = await faultline('check', file('.'));
    expect([exitCode, stdout]).toEqual([2, expect.stringMatching(/UNKNOWN +The run was interrupted.*report\.html/s)]);
    expect(readFileSync(file('report.html'), 'utf8')).toMatch(/<b>paxos-register<.*revision <b>&#60;v1.*<h1>/s);
    expect(readFileSync(file('history.ndjson'), 'utf8')).toBe(history);
    const weaker = await faultline('check', file('.'), '--promise', 'sequential');
    expect(weaker.stdout).toMatch(/UNKNOWN(?!.*report\.html)/s);
  });
});
