// @module-tag long
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connectEngine } from '../clusters/docker/engine/connect.js';
import { tagsOf } from '../clusters/docker/image/request.js';
import { composeObstacle } from '../clusters/docker/testing/compose-images.js';
import {
  DOCKER_26,
  installEngines,
  loadImages,
  otherEnginesObstacle,
  PODMAN,
  startEngine,
  type OtherEngine,
} from '../clusters/docker/testing/other-engines.js';
import { findBase, makeImage, SERVERS } from '../clusters/docker/testing/stand-in.js';
import { standIn as etcd } from '../clusters/docker/testing/stand-ins/etcd.js';
import { BIN, scratchFolder } from './command.js';
import { ROOT } from './doc-commands.js';
import { longerRuns } from './long-runs.js';

const SETUP_MS = 1_200_000;
const obstacle = (await composeObstacle()) ?? (await otherEnginesObstacle());
const { folder } = scratchFolder();
/** The installation takes minutes. This variable names a folder that keeps it for the next time. */
const root = process.env['TEST_DEBIAN_13'] ?? join(folder, 'debian');

longerRuns(obstacle, () => {
  beforeAll(() => installEngines(root), SETUP_MS);

  describe.each([DOCKER_26, PODMAN])('$name', (kind) => {
    let engine: OtherEngine | undefined;
    let env: Record<string, string>;

    beforeAll(async () => {
      const { docker } = await connectEngine();
      const base = await findBase(SERVERS);
      const image = await makeImage(etcd, base);
      engine = await startEngine(root, kind);
      await loadImages(engine, [...tagsOf(await docker.getImage(base).inspect()), image]);
      env = { DOCKER_HOST: engine.address, ETCD_IMAGE: image, FAULTLINE_RESULTS: join(folder, 'results') };
    }, SETUP_MS);
    afterAll(() => engine?.[Symbol.asyncDispose](), SETUP_MS);

    async function outputOf(command: string, expectedCode = 0): Promise<string> {
      const options = { cwd: ROOT, env, reject: false, all: true } as const;
      const { exitCode, all } = await execa(process.execPath, [BIN, ...command.split(' ')], options);
      expect(exitCode, all).toBe(expectedCode);
      return all;
    }

    it('builds the node image on a base that has more packages, and is then ready', async () => {
      expect(await outputOf('image build --offline')).not.toContain('from Debian packages');
      expect(await outputOf('doctor --cluster docker')).toContain('Ready to test');
    });

    it('finds the etcd example VALID', async () => {
      const output = await outputOf('test --compose examples/compose/etcd/compose.yaml --time 60s --seed 1');
      expect(output).toMatch(/\bVALID/);
    });

    it("finds etcd's stale reads", async () => {
      const options = '-o reads=serializable --promise linearizable --seed 1';
      const output = await outputOf(`test --compose examples/cases/etcd-stale-read/compose.yaml ${options}`, 1);
      expect(output).toMatch(/found +stale read/);
    });

    it('has no containers or volumes left', async () => {
      expect(await engine?.docker.listContainers({ all: true })).toEqual([]);
      expect((await engine?.docker.listVolumes())?.Volumes ?? []).toEqual([]);
    });
  });
});
