// @module-tag own-process
import { expect, it, vi } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { factsOf, type Engine } from '../../clusters/docker/engine/connect.js';
import { withoutImage } from '../../clusters/docker/examine.js';
import type { ClusterProvider } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';
import { useStandIns } from '../recorded/stand-ins.js';

const SHOP = '--compose compose.yaml --app examples/shop/shop.faultline.mjs';
const { folder } = scratchFolder();

/** What `faultline plan` says on its standard error, with an engine that has no node image. */
async function notesOf(options: string): Promise<string> {
  await useStandIns('shop', folder);
  const engine = { describe: 'an engine', facts: factsOf({ Arch: 'amd64' }, {}) } as Engine;
  for (const provider of ['docker', 'compose'])
    vi.spyOn(clusters[provider] as ClusterProvider, 'examine').mockResolvedValue({ ...withoutImage(engine), provider });
  const { code, err } = await run(['plan', ...options.split(' '), '--seed', '1']);
  expect(code, err).toBe(0);
  return err.replace(/\s+/g, ' ').trim();
}

it('a plan names the faults that it lacks without the node image, and how to get them', async () => {
  expect(await notesOf(SHOP)).toBe(
    'Warning: this plan lacks partition, slow, request, jam, which a run may have ' +
      '(not checked because the node image is not built). For the whole plan, first run faultline image build.',
  );
});

it.each([
  ['as JSON', `${SHOP} --json`, 'partition, slow'],
  ['of an adapter', '--cluster docker --system mydb --json', 'packet, clock'],
  ['that lacks only some kinds of a named nemesis', '--cluster docker --nemesis disk --json', 'some kinds of fault'],
])('so does a plan %s', async (_, options, faults) => {
  expect(await notesOf(options)).toContain(faults);
});

it.each(['kill', 'none'])('a plan with --nemesis %s is complete without the image', async (nemesis) => {
  expect(await notesOf(`${SHOP} --nemesis ${nemesis}`)).toBe('');
});
