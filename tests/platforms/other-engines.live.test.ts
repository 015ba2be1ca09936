// @module-tag long
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { installDebian13 } from '../../clusters/docker/testing/debian-13.js';
import {
  baseImageTags,
  DOCKER_26,
  DOCKER_29_DEFAULTS,
  loadImages,
  otherEnginesObstacle,
  PODMAN,
  startEngine,
  type OtherEngine,
} from '../../clusters/docker/testing/other-engines.js';
import { findBase, makeImage, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { standIn as etcd } from '../../clusters/docker/testing/stand-ins/etcd.js';
import { scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { outputOf } from './runs.js';

const SETUP_MS = 1_200_000;
const obstacle = (await composeObstacle()) ?? (await otherEnginesObstacle());
const { folder } = scratchFolder();

longerRuns(obstacle, () => {
  let root: string;
  beforeAll(async () => {
    root = await installDebian13(folder);
  }, SETUP_MS);

  describe.each([DOCKER_26, DOCKER_29_DEFAULTS, PODMAN])('$name', (kind) => {
    let engine: OtherEngine | undefined;
    let env: Record<string, string>;

    beforeAll(async () => {
      const image = await makeImage(etcd, await findBase(SERVERS));
      engine = await startEngine(root, kind);
      await loadImages(engine, [...(await baseImageTags()), image]);
      env = { DOCKER_HOST: engine.address, ETCD_IMAGE: image, FAULTLINE_RESULTS: join(folder, 'results') };
    }, SETUP_MS);
    afterAll(() => engine?.[Symbol.asyncDispose](), SETUP_MS);

    if (kind === DOCKER_29_DEFAULTS)
      it("uses containerd's image store, and refuses older versions of the API", async () => {
        expect(await engine?.docker.version()).toMatchObject({ MinAPIVersion: '1.44' });
        expect(JSON.stringify(await engine?.docker.info())).toContain('io.containerd.snapshotter');
      });

    it('builds the node image on a base that has more packages, and is then ready', async () => {
      expect(await outputOf('image build --offline', env)).not.toContain('from Debian packages');
      expect(await outputOf('doctor --cluster docker', env)).toContain('Ready to test');
    });

    it('finds a bug of the bundled service', async () => {
      const command = 'test --cluster docker --nodes 3 --nemesis partition --bug local-read --seed 1';
      expect(await outputOf(command, env, 1)).toMatch(/found +stale read/);
    });

    it('finds the etcd example VALID', async () => {
      const output = await outputOf(
        'test --compose examples/compose/etcd/compose.yaml --time 60s --workload register --seed 1',
        env,
      );
      expect(output).toMatch(/\bVALID/);
    });

    it("finds etcd's stale reads", async () => {
      const options = '-o reads=serializable --promise linearizable --seed 1';
      const output = await outputOf(`test --compose examples/cases/etcd-stale-read/compose.yaml ${options}`, env, 1);
      expect(output).toMatch(/found +stale read/);
    });

    it('has no containers or volumes left', async () => {
      expect(await engine?.docker.listContainers({ all: true })).toEqual([]);
      expect((await engine?.docker.listVolumes())?.Volumes ?? []).toEqual([]);
    });
  });
});
