import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { tableNames } from '../../shared/links/rules.js';
import { formatName, noteResource, selfName } from '../../shared/programs/ledger.js';
import { findProcess } from '../../shared/programs/process-table.js';
import { FOLDER } from './folder.js';
import type { KeeperConfig } from './keeper-requests.js';
import { sweep } from './sweep.js';

const runId = `fl-sweep-${process.pid}`;
const folder = `/var/tmp/faultline-${runId}-n1`;

/** An arbitrary process stands in for the keeper. */
describe.skipIf(process.platform !== 'linux')('a run on a host', () => {
  let keeper: ChildProcess;

  beforeEach(() => {
    keeper = spawn('sleep', ['60'], { stdio: 'ignore' });
    const config: KeeperConfig = {
      runId,
      node: 'n1',
      index: 0,
      folder,
      ports: {},
      links: false,
      clock: false,
      silenceMs: 20_000,
      address: '192.0.2.1',
    };
    mkdirSync(join(folder, FOLDER.programs), { recursive: true });
    writeFileSync(join(folder, FOLDER.config), JSON.stringify(config));
    writeFileSync(
      join(folder, FOLDER.keeper),
      formatName({ pid: keeper.pid ?? 0, startTicks: findProcess(keeper.pid ?? 0)?.startTicks ?? '' }),
    );
  });

  afterEach(() => {
    keeper.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  });

  it('is left alone while its controller is connected', async () => {
    writeFileSync(join(folder, FOLDER.attached), '');
    expect(await sweep({ dryRun: false, runId })).toEqual({ removed: [], failed: [] });
    expect(existsSync(folder)).toBe(true);
  });

  it('is removed by its keeper when the controller is gone, and the sweep waits for that', async () => {
    const line = `run ${runId} in ${folder}, which had lost its controller`;
    expect(await sweep({ dryRun: true, runId })).toEqual({ removed: [`would remove ${line}`], failed: [] });
    const swept = sweep({ dryRun: false, runId });
    rmSync(folder, { recursive: true });
    keeper.kill('SIGKILL');
    expect(await swept).toEqual({ removed: [`removed ${line}`], failed: [] });
  });

  it('is removed at once when its keeper was killed', async () => {
    writeFileSync(join(folder, FOLDER.keeper), formatName({ ...selfName(), startTicks: 'another' }));
    expect(await sweep({ dryRun: false, runId })).toEqual({ removed: [`removed ${folder}`], failed: [] });
    expect(existsSync(folder)).toBe(false);
  });

  it('is removed along with the shared memory of its fake clocks', async () => {
    const { pid } = spawnSync('true');
    const memory = `/dev/shm/faketime_shm_${pid}`;
    writeFileSync(memory, '');
    try {
      noteResource(folder, { kind: 'process', runId, node: 'n1', pid, pgid: pid, startTicks: '1', argv: ['true'] });
      writeFileSync(join(folder, FOLDER.keeper), formatName({ ...selfName(), startTicks: 'another' }));
      expect((await sweep({ dryRun: false, runId })).removed).toEqual([
        expect.stringContaining(`shared memory of process ${pid}`),
        `removed ${folder}`,
      ]);
      expect(existsSync(memory)).toBe(false);
    } finally {
      rmSync(memory, { force: true });
    }
  });

  it.skipIf(spawnSync('nft', ['list', 'tables']).status !== 0)(
    'keeps its packet rules only while the link agent is alive, even if its folder is inaccessible',
    async () => {
      const { links } = tableNames(runId);
      spawnSync('nft', ['add', 'table', 'inet', links]);
      const agent = spawn('sleep', ['60'], { stdio: 'ignore', argv0: `node link-agent.js {"runId":"${runId}"}` });
      try {
        rmSync(folder, { recursive: true });
        expect(await sweep({ dryRun: true, runId })).toEqual({ removed: [], failed: [] });
        agent.kill('SIGKILL');
        await once(agent, 'exit');
        expect((await sweep({ dryRun: false, runId })).removed).toContain(`removed the packet rules inet ${links}`);
        expect(spawnSync('nft', ['list', 'tables'], { encoding: 'utf8' }).stdout).not.toContain(links);
      } finally {
        agent.kill('SIGKILL');
        spawnSync('nft', ['delete', 'table', 'inet', links]);
      }
    },
  );
});
