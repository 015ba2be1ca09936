import { describe, expect, it, onTestFinished } from 'vitest';
import { realClock } from '../../../../src/internal.js';
import { everythingLabelled, sweepRun } from '../../clean.js';
import { connectEngine } from '../../engine/connect.js';
import { helperIdentity, LABEL } from '../../labels.js';
import { composeImages, composeObstacle } from '../../testing/compose-images.js';
import { projectOf } from '../../testing/compose-project.js';
import { runHooks } from './hooks.js';

const obstacle = await composeObstacle();

describe.skipIf(obstacle !== undefined)('the hooks of a service', { timeout: 120_000 }, () => {
  it('run in order with its volumes and variables, without privileges, until one fails', async () => {
    const { docker } = await connectEngine();
    const runId = `hooks-${process.pid}`;
    onTestFinished(() => sweepRun(docker, runId));
    const service = await docker.createContainer({
      ...helperIdentity(runId, 'service'),
      Image: (await composeImages())['REDIS_IMAGE'] ?? '',
      Volumes: { '/shared': {} },
      HostConfig: { NetworkMode: 'none' },
    });
    const project = projectOf(`
      db:
        user: root
        environment: { A: service, B: service }
        pre_start:
          - { command: [sh, -c, 'echo $$A $$B > /shared/said'], environment: { B: hook } }
          - { command: [sh, -c, 'cat /shared/said; mount -t tmpfs none /mnt 2> /dev/null || exit 3'], privileged: true }
          - { command: [never] }`);
    const site = { docker, project, runId, clock: realClock(), signal: new AbortController().signal };

    const problem = await runHooks('db', [await service.inspect()], site);
    expect(problem).toMatch(/^hook 2 in the pre_start of db exited with code 3[^]*service hook/);
    expect((await everythingLabelled(docker)).filter(({ labels }) => labels[LABEL.run] === runId)).toHaveLength(1);
  });
});
