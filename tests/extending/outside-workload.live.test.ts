import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { importsOf } from '../support/import-rules.js';
import { faultline, lines, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const SOURCE = readFileSync(join(import.meta.dirname, '../../examples/plugins/bank.mjs'), 'utf8');
const BANK = ['--plugin', file('bank.mjs', SOURCE)];
const FIGURES = /transfers: [1-9]\d* · audits during a transfer: [1-9]/;

/** The load outlasts a stall of the machine, which would leave nothing to find. */
async function tested(name: string, ...flags: string[]) {
  const where = ['--results', join(folder, name), '--seed', '1', '--nemesis', 'none', '--time', '6s'];
  const { exitCode, stderr: summary } = await faultline('test', ...where, ...flags);
  const stored = (path: string): string => join(folder, name, 'latest', path);
  return { exitCode, summary, history: stored('history.ndjson'), report: readFileSync(stored('report.html'), 'utf8') };
}

const checked = (history: string, ...flags: string[]) => faultline('check', history, '--model', 'bank', ...flags);

describe('a workload with its checker, in one file outside the project', () => {
  const LEDGER = [...BANK, '--system', 'ledger', '--concurrency', '5'];

  it('imports only the package', () => {
    expect(importsOf(SOURCE)).toEqual(['faultline']);
  });

  it.concurrent('shows the finding and the figures of a broken system, for the run and for its history', async () => {
    const { exitCode, summary: text, history, report } = await tested('broken', ...LEDGER, '-o', 'atomic=false');
    const again = await checked(history, ...BANK);
    expect([exitCode, again.exitCode]).toEqual([1, 1]);
    const answer = /✗ INVALID +An audit of book-\d+ saw the debit of .*\s+\d+ of \d+ audits unbalanced/;
    expect(text).toMatch(answer);
    expect(again.stdout).toContain(answer.exec(text)?.[0]);
    for (const shown of [text, again.stdout]) expect(shown).toMatch(FIGURES);
    const [, transfer, audit] = /#(\d+) → #(\d+) +#\2 saw the debit of #\1/.exec(again.stdout) ?? [];
    const missed = `#${audit} missed the credit of #${transfer}`;
    expect(again.stdout).toContain(`#${audit} → #${transfer}  ${missed}`);
    expect(report).toMatch(new RegExp(`#${audit} must come before #${transfer}: .{0,80}${missed}`));
    const culprit = /<li[^>]*>(?:(?!<li).)*?wrong answer/s.exec(report)?.[0];
    expect(culprit).toContain(`#${audit}<`);
    expect(report).toMatch(/<p class="extent">\d+ of \d+ audits unbalanced/);
    expect(report).toMatch(/<section id="figures">.*audits during a transfer<\/td><td class="n">[1-9]/s);
  });

  it.concurrent('passes the correct twin', async () => {
    const { exitCode, summary: text, history } = await tested('correct', ...LEDGER);
    const again = await checked(history, ...BANK);
    expect([exitCode, again.exitCode]).toEqual([0, 0]);
    for (const shown of [text, again.stdout]) expect(shown).toMatch(FIGURES);
  });

  it('gives its own reason if a history tested nothing', async () => {
    const audit = (type: string, value: unknown): string =>
      JSON.stringify({ process: 'auditor', type, f: 'audit', value });
    const history = file('quiet.ndjson', lines(audit('invoke', null), audit('ok', { debits: [], credits: [] })));
    const { exitCode, stdout } = await checked(history, ...BANK);
    expect(stdout).toMatch(/UNKNOWN +No audit ran during a transfer.\s+1 audit · 1 operation\s+next +Use more clients/);
    expect(exitCode).toBe(2);
  });
});

describe("a plug-in's checker", () => {
  const HISTORY = file(
    'read.ndjson',
    lines('{"process":0,"type":"invoke","f":"read"}', '{"process":0,"type":"ok","f":"read","value":null}'),
  );
  /** Replaces the workload `register` by one with these results, each from a checker of its own. */
  const returning = (name: string, ...results: readonly object[]): string[] => [
    '--plugin',
    file(
      `${name}.mjs`,
      `import { defineWorkload, gen } from 'faultline';
      const read = gen.repeat({ f: 'read', key: 'k' });
      export default defineWorkload({ name: 'register', description: '', operations: { read: '' },
        generator: () => read, final: () => gen.eachThread(gen.untilOk(read)),
        checkers: ${JSON.stringify(results)}.map((result) =>
          ({ name: '${name}', description: '', judges: 'safety', check: async () => result })) });`,
    ),
  ];
  const checkedWith = (plugin: string[]) => faultline('check', HISTORY, '--model', 'register', ...plugin);

  it('has its summary as the headline of UNKNOWN, and its figures stay text', async () => {
    const summary = 'no transfer came near the credit limit';
    const figures = [{ label: '<img src=x>', value: '\u001b[2J<b>' }];
    const plugin = returning('credit', { valid: 'unknown', summary, anomalies: [], figures });
    const { exitCode, summary: text, report } = await tested('credit', ...plugin, '--cluster', 'sim');
    const again = await checkedWith(plugin);
    expect([exitCode, again.exitCode]).toEqual([2, 2]);
    for (const shown of [text, again.stdout]) {
      expect(shown).toContain(`? UNKNOWN  ${summary}\n`);
      expect(shown).toContain('<img src=x>: ');
      expect(shown).not.toContain('\u001b');
    }
    expect(again.stderr).toContain('the workload register of a plug-in replaces the built-in model');
    expect(report).toContain('&#60;img src=x&#62;');
    expect(report).not.toContain('<img src=x>');
  });

  it('is named if its result is malformed', async () => {
    const plugin = returning('sloppy', { valid: true, summary: 'fine' });
    const { exitCode, summary: text } = await tested('sloppy', ...plugin, '--cluster', 'sim');
    const again = await checkedWith(plugin);
    expect([exitCode, again.exitCode]).toEqual([255, 255]);
    for (const shown of [text, again.stderr])
      expect(shown.replace(/\s+/g, ' ')).toContain('sloppy returned a malformed result: anomalies is missing');
  });

  it('has its findings shown as a warning if it passes', async () => {
    const anomalies = [{ kind: 'close', message: 'The credit nearly ran out.', ops: [] }];
    const { exitCode, stderr } = await checkedWith(returning('warns', { valid: true, summary: 'fine', anomalies }));
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('The credit nearly ran out.')]);
  });

  it('is one of several, of which the worst decides for a file', async () => {
    const result = (valid: unknown) => ({ valid, summary: `says ${String(valid)}`, anomalies: [] });
    const { exitCode, stdout } = await checkedWith(returning('three', ...[true, false, 'unknown'].map(result)));
    expect(stdout).toContain('✗ INVALID  says false\n');
    expect(exitCode).toBe(1);
  });
});
