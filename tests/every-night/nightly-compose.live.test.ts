// @module-tag long
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';
import { github } from '../fixtures/nightly/github.js';
import { put, textOf, type Variables } from '../fixtures/nightly/machine.js';

const obstacle = await composeObstacle();
const repository = join(scratchFolder().folder, 'shop');
const PASSWORD = 'never-stored-91c4';
const SUITE = 'faultline.suite.yaml';
const WORKFLOW = '.github/workflows/faultline.yml';

it.skipIf(obstacle !== undefined)(
  `records a night on which the database does not start, and the recovery${obstacle ? ` (skipped: ${obstacle})` : ''}`,
  { timeout: 300_000 },
  async () => {
    const { REDIS_IMAGE } = await composeImages();
    const edit = (name: string, change: (text: string) => string): void =>
      put(join(repository, name), change(textOf(join(repository, name))));
    const command = 'redis-server --requirepass ${CACHE_PASSWORD:?} --appendonly maybe';
    edit('compose.yaml', () => `services:\n  cache:\n    image: ${REDIS_IMAGE}\n    command: ${command}\n`);
    edit('.env', () => `CACHE_PASSWORD=${PASSWORD}\n`);
    for (const what of ['suite', 'github']) await execa(process.execPath, [BIN, 'init', what], { cwd: repository });
    rmSync(join(repository, '.env'));
    edit(SUITE, (text) => text.replace(/entries:.*/s, 'entries: [{ name: no faults, nemesis: none, time: 2s }]\n'));
    edit(WORKFLOW, (text) => text.replace('[1, 2, 3]', '[1]'));
    const common = { repository, cache: new Map<string, string>(), secrets: { CACHE_PASSWORD: PASSWORD } };
    const runner = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => /^(PATH|HOME|DOCKER_.*|FAULTLINE_PULL)$/.test(name)),
    ) as Variables;

    const failed = await github({ ...common, runner, number: 1, revision: 'typo' });
    expect(failed.codes, failed.logs.join('\n')).toEqual([255, 255]);
    for (const text of [...(failed.summaries ?? []), failed.junit]) expect(text).toContain('appendonly');
    const stored = readdirSync(failed.results, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => `${join(parentPath, name)}\n${readFileSync(join(parentPath, name), 'utf8')}`);
    expect(stored).toContainEqual(expect.stringMatching(/^.*\/(services|nodes)\/.*\.log\n[^]*appendonly/));
    expect([...stored, ...failed.logs].join()).not.toContain(PASSWORD);

    edit('compose.yaml', (text) => text.replace('maybe', 'yes'));
    const fixed = await github({ ...common, runner, number: 2, revision: 'fix' });
    expect(fixed.codes, fixed.logs.join('\n')).toEqual([0, 0]);
    expect(fixed.summaries?.at(-1)).toContain('no faults: crashed until typo, valid since fix');
  },
);
