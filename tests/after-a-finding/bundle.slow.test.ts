import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { inflateSync } from 'node:zlib';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { tellingLines, windowsOf } from '../../commands/bundle/excerpt.js';
import type { ReportFinding } from '../../runner/report/html/finding.js';
import type { Spans } from '../../runner/analysis/spans.js';
import { unzip } from '../../commands/server/testing/unzip.js';
import { EXIT } from '../../src/internal.js';
import { BIN, faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const HELPER = `export const login = { password: 'walnut-7f3a' };`;
const PLUGIN = `import './helper.mjs';
import { defineDatabase } from 'faultline';
export default defineDatabase({ name: 'mine', port: 1, recognizes() {}, inspect() {}, system() {} });`;

beforeAll(async () => {
  file('helper.mjs', HELPER);
  const plugin = file('plugin.mjs', PLUGIN);
  const options = '--cluster sim --seed 12 --time 5s --bug local-read'.split(' ');
  const { stderr } = await faultline('test', ...options, '--plugin', plugin, '--results', join(folder, 'results'));
  expect(stderr).toContain('INVALID');
});

/** A copy of the run, with these fields in its JSON files. */
function variant(name: string, changes: Record<string, object> = {}): string {
  const dir = join(folder, name);
  cpSync(realpathSync(join(folder, 'results/latest')), dir, { recursive: true });
  for (const [part, fields] of Object.entries(changes)) {
    const path = join(dir, `${part}.json`);
    writeFileSync(path, JSON.stringify({ ...(JSON.parse(readFileSync(path, 'utf8')) as object), ...fields }));
  }
  return dir;
}

async function bundle(dir: string, ...more: string[]) {
  const { exitCode, stdout, stderr } = await faultline('bundle', dir, '--out', `${dir}.zip`, ...more);
  return { code: exitCode, out: `${stdout}\n`, err: stderr };
}

describe('faultline bundle', () => {
  it('packs a simulation that repeats elsewhere, without passwords and paths', async () => {
    const dir = variant('plain');
    appendFileSync(join(dir, 'nodes/n1/log/program.log'), `refused walnut-7f3a in ${dir}/nodes\n`);
    const { out } = await bundle(dir);
    const files = unzip(readFileSync(`${dir}.zip`));
    expect(String(files.get('plain/README.md'))).toBe(out);
    expect(String(files.get('plain/logs.txt'))).toMatch(/^\d{4}-\S+Z client wrong answer: /m);
    const [, packed = ''] = /id="data">([^<]+)/.exec(String(files.get('plain/run/report.html'))) ?? [];
    expect(String(inflateSync(Buffer.from(packed, 'base64')))).toMatch(/refused StandIn\w+ in run\/nodes/);
    for (const [name, bytes] of files) {
      expect(String(bytes), name).not.toMatch(new RegExp(`walnut|${folder}`));
      mkdirSync(dirname(join(folder, 'there', name)), { recursive: true });
      writeFileSync(join(folder, 'there', name), bytes);
    }
    const [, start = '', command = ''] = /^cd (.*)\nfaultline (.*)/m.exec(out) ?? [];
    const cwd = join(folder, 'there/plain', start);
    const again = await execa(process.execPath, [BIN, ...command.split(' ')], { cwd, reject: false });
    expect(again.stderr).toContain('the same history, byte for byte');
  });

  it("packs an application's sources only on request", async () => {
    const packed = async (name: string, ...more: string[]) => {
      const dir = variant(name, { plan: { app: join(folder, 'plugin.mjs') } });
      const { out } = await bundle(dir, ...more);
      const modules = [...unzip(readFileSync(`${dir}.zip`)).keys()].flatMap((path) => /\w+\.mjs$/.exec(path) ?? []);
      return [...modules, out.includes('lacks 1 source file')];
    };
    expect(await packed('closed')).toEqual(['plugin.mjs', true]);
    expect(await packed('open', '--sources')).toEqual(['plugin.mjs', 'helper.mjs', false]);
  });

  it('overwrites nothing', async () => {
    const path = file('taken.zip', 'mine');
    expect((await bundle(variant('taken'))).code).toBe(EXIT.usage);
    expect(readFileSync(path, 'utf8')).toBe('mine');
  });

  it('packs a changed file only on request, and says so', async ({ onTestFinished }) => {
    onTestFinished(() => void file('helper.mjs', HELPER));
    file('helper.mjs', `${HELPER}\nlogin.user = 'app';`);
    const dir = variant('changed');
    expect((await bundle(dir)).err).toMatch(/changed or missing since the run: \S+helper.mjs/);
    expect(existsSync(`${dir}.zip`)).toBe(false);
    expect((await bundle(dir, '--as-is')).out).toMatch(/Changed or missing since the run: \S+helper.mjs/);
  });

  it("says that it cannot vouch for the files of an older version's run", async () => {
    const { out, err } = await bundle(variant('older', { run: { sources: undefined } }));
    expect(out).toContain('may have changed since');
    expect(err).toContain('helper.mjs');
  });

  it('names the version and the settings in the text and the report, as plain text', async () => {
    const database = { name: 'redis', summary: 'Redis 7.0 <img> [a](b) @all\n# x', settings: { a: '```' } };
    const deployed = { name: 'db', deployment: { at: ['db:1'] }, instances: [], spared: [], database };
    const dir = variant('at', { plan: { deployed, systemOptions: { w: 1 } }, run: { conditions: 'journal off' } });
    const { out } = await bundle(dir);
    expect(out).toContain('Redis 7.0 \\<img\\> \\[a\\](b) `@all`');
    expect(out).not.toMatch(/^# x/m);
    expect(out).toMatch(/journal off[^]*w=1[^]*````text[^]*The servers and their credentials are not in the archive/);
    const report = String(unzip(readFileSync(`${dir}.zip`)).get('at/run/report.html'));
    expect(report).toMatch(/id="deployment">.*Redis 7.0 &#60;img[^]{0,99}journal off.*w=1/);
  });

  it('quotes a rollback once, and not what every start logs', () => {
    const reverted = 'ROLLBACK: Operations reverted by rollback insert=2';
    const texts = ['REPL: Initializing rollback ID', 'Slow query error=diverged', reverted, reverted];
    expect(tellingLines(texts.map((text, time) => ({ time, source: 'n1', text })))).toMatchObject([{ time: 2 }]);
  });

  it('takes the logs of a lost write from its fault until after the heal, and not up to the last read', () => {
    const [lost, read] = [12e9, 200e9].map((time) => ({ invoke: { time } }));
    const faults = [10e9, 50e9, 150e9].map((from) => ({ from, to: from + 20e9 }));
    const finding = { anomaly: {}, operations: [read], lost } as unknown as ReportFinding;
    expect(windowsOf(finding, { faults } as unknown as Spans)).toEqual([
      [8e9, 90e9],
      [198e9, 202e9],
    ]);
  });
});
