import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { tableNames } from '../../shared/links/rules.js';
import { LinkAgent } from './link-agent.js';
import type { KeeperConfig } from './keeper-requests.js';

const runId = `fl-agent-${process.pid}`;
const config: KeeperConfig = {
  runId,
  node: 'n1',
  index: 0,
  folder: `/var/tmp/faultline-${runId}`,
  ports: {},
  links: true,
  clock: false,
  silenceMs: 20_000,
  address: '192.0.2.1',
};

/** A stand-in for sudo that runs nft, and is killed instead of running the agent. */
const KILLING_PREFIX = ['sh', '-c', 'if [ "$0" = nft ]; then exec nft "$@"; fi; kill -9 $$'];

describe.skipIf(spawnSync('nft', ['list', 'tables']).status !== 0)('a killed link agent', () => {
  it('leaves no rules after its keeper disposes of it', async () => {
    const tables = (): string => spawnSync('nft', ['list', 'tables'], { encoding: 'utf8' }).stdout;
    const { links } = tableNames(runId);
    spawnSync('nft', ['add', 'table', 'inet', links]);
    try {
      expect(tables()).toContain(links);
      await new LinkAgent(config, KILLING_PREFIX, () => undefined)[Symbol.asyncDispose]();
      expect(tables()).not.toContain(links);
    } finally {
      spawnSync('nft', ['delete', 'table', 'inet', links]);
    }
  });

  it('causes an error if its rules cannot be removed', async () => {
    await expect(new LinkAgent(config, ['false'], () => undefined)[Symbol.asyncDispose]()).rejects.toThrow('false nft');
  });
});
