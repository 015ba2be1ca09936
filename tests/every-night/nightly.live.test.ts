import { appendFileSync, cpSync, existsSync, mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { readIndex } from '../../runner/store/run-index.js';
import { textFor } from '../../targets/client-file/value-text.js';
import { BIN, scratchFolder } from '../support/command.js';
import { github } from '../fixtures/nightly/github.js';
import { gitlab } from '../fixtures/nightly/gitlab.js';
import { jenkins } from '../fixtures/nightly/jenkins.js';
import { put, textOf, type Morning, type Night } from '../fixtures/nightly/machine.js';

const { folder } = scratchFolder();
const template = join(folder, 'template');
const SUITE = 'faultline.suite.yaml';
const SERVER = 'store/server.mjs';
const CORRECT = '[200, current]';
const BROKEN = `[200, '${textFor(-4711, 20)}']`;

const ENTRIES = '  - name: no faults\n  - name: one fault\n    seeds: 1\n';

const SERVICES = [
  { name: 'GitHub', service: github, file: '.github/workflows/faultline.yml', stop: 'SIGINT' },
  { name: 'GitLab', service: gitlab, file: '.gitlab/faultline.yml', stop: 'SIGTERM' },
  { name: 'Jenkins', service: jenkins, file: 'Jenkinsfile', stop: 'SIGTERM' },
] as const;

beforeAll(async () => {
  put(join(template, 'Jenkinsfile'), textOf(join(import.meta.dirname, '../../examples/ci/Jenkinsfile')));
  for (const words of [['adapter', 'store'], [], ['github'], ['gitlab']])
    await execa(process.execPath, [BIN, 'init', ...words], { cwd: template, extendEnv: false, env: {} });
  appendFileSync(join(template, 'store/adapter.mjs'), 'export const trustClient = true;\n');
  // A server that outlives a killed job ends with these tests.
  appendFileSync(
    join(template, SERVER),
    `import fs from 'node:fs';\nsetInterval(() => fs.existsSync(${JSON.stringify(folder)}) || process.exit(), 500);\n`,
  );
});

/** The generated project, with two runs of a second. They have no faults, whose effect would depend on timing. */
function project({ name, service, file }: (typeof SERVICES)[number], shards: readonly number[]) {
  const repository = mkdtempSync(join(folder, 'repository-'));
  cpSync(template, repository, { recursive: true });
  const edit = (path: string, from: string, to: string): void => {
    const text = textOf(join(repository, path));
    expect(text).toContain(from);
    put(join(repository, path), text.replace(from, to));
  };
  const [head] = textOf(join(repository, SUITE)).split('\n\nentries:');
  put(join(repository, SUITE), `${head}\n  time: 1s\n  nemesis: none\n\nentries:\n${ENTRIES}`);
  if (name === 'GitHub') edit(file, '[1, 2, 3]', `[${shards.join()}]`);
  if (name === 'GitLab') edit(file, 'parallel: 3', `parallel: ${shards.length}`);
  const cache = new Map<string, string>();
  let number = 0;
  /** Runs a night and checks the exit codes of the shards and of the last job. */
  const night = async (revision: string, code: number, signals: Night['signals'] = [], collected = code) => {
    const morning = await service({ repository, cache, number: ++number, revision, signals });
    const codes = name === 'Jenkins' ? [code] : [...shards.map(() => code), collected];
    expect(morning.codes, morning.logs.join('\n')).toEqual(codes);
    return morning;
  };
  return { edit, night };
}

/** `one fault: failure` for each JUnit case, sorted. */
function cases({ junit }: Morning): readonly string[] {
  return [...junit.matchAll(/<testcase [^>]*?\bname="([^"(]*)(.*?)<\/testcase>/gs)]
    .map(([, name = '', body = '']) => `${name.trim()}: ${/<(failure|error|skipped)/.exec(body)?.[1] ?? 'passed'}`)
    .sort();
}

/** The annotations that GitHub would make. It ignores those between `stop-commands` and its token. */
function annotations({ logs }: Morning): readonly string[] {
  return logs.flatMap(
    (log) => log.replace(/::stop-commands::(\S+)\n.*?(::\1::|$)/gs, '').match(/^::(error|warning).*/gm) ?? [],
  );
}

/** The text that users read first: GitHub's summary of the last job, or else its log. */
function page({ summaries, logs }: Morning): string {
  return ((summaries ?? logs).at(-1) ?? '').replace(/\s+/g, ' ');
}

/** The paths of the reports within the results folder. */
function reports({ results }: Morning): readonly string[] {
  return readdirSync(join(results, 'nightly'))
    .map((name) => `nightly/${name}/report.html`)
    .filter((path) => !path.includes('latest') && existsSync(join(results, path)));
}

describe.concurrent.each(SERVICES)('the nightly job on $name', { timeout: 180_000 }, (row) => {
  const isGithub = row.name === 'GitHub';

  it('is green, turns red with a bug, and is green again after the fix', { tags: 'long' }, async () => {
    const { edit, night } = project(row, [1, 2]);
    const green = await night('aaaaaaa', 0);
    expect(cases(green)).toEqual(['no faults: passed', 'one fault: passed']);
    expect(page(green)).toContain('2 runs: 2 passed');
    expect(annotations(green)).toEqual([]);
    expect(/^sudo sysctl .*userns=0\n.*install .*nftables/s.test(green.logs[0] ?? '')).toBe(isGithub);

    edit(SERVER, CORRECT, BROKEN);
    const red = await night('bbbbbbb', 1);
    expect(cases(red)).toEqual(['no faults: failure', 'one fault: failure']);
    const since = /valid until aaaaaaa, invalid since bbbbbbb/i;
    expect(page(red)).toMatch(since);
    // Each shard annotates its finding at once, and the last job annotates both.
    expect(annotations(red)).toHaveLength(isGithub ? 4 : 0);
    for (const text of [red.junit, ...annotations(red), ...(red.summaries ?? [])]) {
      expect(text).toContain('-4711');
      expect(text).toContain('--client store/adapter.mjs');
      expect(text).toMatch(since);
    }
    expect(reports(red)).toHaveLength(2);
    for (const path of reports(red)) {
      expect(textOf(join(red.results, path)).includes('bbbbbbb')).toBe(true);
      expect(red.junit).toContain(path);
      if (isGithub) expect(page(red)).toContain(`\`${path}\``);
    }

    edit(SERVER, BROKEN, CORRECT);
    const fixed = await night('ccccccc', 0);
    expect(cases(fixed)).toEqual(cases(green));
    expect(page(fixed)).toMatch(/since ccccccc/);
    expect(page(fixed)).not.toMatch(/flaky/i);
    expect(annotations(fixed)).toEqual([]);
    expect(readIndex(fixed.results).size).toBe(6);
  });

  it('names the runs it had no time for, and starts with them the next night', { tags: 'long' }, async () => {
    const { edit, night } = project(row, [1]);
    edit(row.file, '--budget 45m', '--budget 1s');
    const first = await night('aaaaaaa', 0);
    expect(cases(first)).toEqual(['no faults: passed', 'one fault: skipped']);
    expect(page(first)).toContain('1 left out');
    const warning: unknown = expect.stringMatching(/^::warning.*one fault/);
    expect(annotations(first)).toEqual(isGithub ? [warning, warning] : []);
    expect(cases(await night('aaaaaaa', 0))).toEqual(['no faults: skipped', 'one fault: passed']);
  });

  it.each([
    { how: 'cancelled', signals: [row.stop], code: 130, collected: 130 },
    // SIGSTOP stands for a process that is too busy to react before it is killed.
    { how: 'killed', signals: ['SIGSTOP', 'SIGINT', 'SIGTERM', 'SIGKILL'], code: 137, collected: 255 },
  ] as const)(
    'keeps the first finding when it is $how in the second run',
    { tags: 'long' },
    async ({ signals, code, collected }) => {
      const { edit, night } = project(row, [1]);
      edit(SERVER, CORRECT, BROKEN);
      edit(SUITE, 'seeds: 1', 'time: 2m');
      const morning = await night('aaaaaaa', code, signals, collected);
      expect(cases(morning)).toEqual(expect.arrayContaining(['no faults: failure', expect.stringMatching(/: error$/)]));
      expect(cases(morning)).not.toContain('one fault: passed');
      for (const text of [morning.junit, ...(morning.summaries ?? [])]) expect(text).toContain('-4711');
      if (isGithub) expect(annotations(morning)[0]).toMatch(/^::error.*-4711/);
      expect(reports(morning)).not.toEqual([]);
    },
  );
});

it('shows a mistake in the suite at its line on GitHub, and keeps the last job red', async () => {
  const { edit, night } = project(SERVICES[0], [1]);
  edit(SUITE, 'store/adapter.mjs', 'store/moved.mjs');
  const morning = await night('aaaaaaa', 254);
  expect(annotations(morning)[0]).toMatch(/^::error .*file=faultline.suite.yaml,line=8\b.*moved.mjs/);
});
