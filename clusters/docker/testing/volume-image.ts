import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { realClock, waitUntil } from '../../../src/internal.js';
import { removeContainer } from '../deadline.js';

/** An image with a VOLUME, like most images of databases. */
export interface VolumeImage extends AsyncDisposable {
  readonly tag: string;
  /** Once a run is gone: how many anonymous volumes the image has had, and which of them still exist. */
  volumesAfter(runId: string): Promise<{ readonly count: number; readonly left: readonly string[] }>;
}

interface EngineEvent {
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
}

/**
 * Anonymous volumes have no labels, and other tests use the engine too. So the VOLUME has a unique path, and the
 * engine's events say which volumes were mounted there.
 */
export async function volumeImage(docker: Docker, from: string, name: string): Promise<VolumeImage> {
  const repo = `faultline-test/${name}-${process.pid}`;
  const path = `/${repo}`;
  const container = await docker.createContainer({ Image: from });
  await container.commit({ repo, changes: `VOLUME ${path}` });
  await removeContainer(container);
  const mounted = new Set<string>();
  const destroyed = new Set<string | undefined>();
  const events = (await docker.getEvents({ filters: { type: ['volume', 'network'] } })) as Readable;
  const reader = createInterface({ input: events }).on('line', (line) => {
    const { Action, Actor } = JSON.parse(line) as EngineEvent;
    if (Actor.Attributes['destination'] === path) mounted.add(Actor.ID);
    if (Action === 'destroy') destroyed.add(Actor.Attributes['name']);
  });
  return {
    tag: `${repo}:latest`,
    volumesAfter: async (runId) => {
      await waitUntil("the run's last event", () => destroyed.has(`faultline-${runId}`), {
        clock: realClock(),
        timeoutMs: 30_000,
      });
      const { Volumes } = await docker.listVolumes();
      return { count: mounted.size, left: Volumes.map(({ Name }) => Name).filter((volume) => mounted.has(volume)) };
    },
    [Symbol.asyncDispose]: async () => {
      reader.close();
      events.destroy();
      // This fails if a container of the image still exists.
      await docker.getImage(repo).remove();
    },
  };
}
