import { once } from 'node:events';
import type Docker from 'dockerode';
import type { Clock } from '../../../src/internal.js';
import { removeContainer, withDeadline } from '../deadline.js';
import { helperIdentity } from '../labels.js';
import { ATTACHED, startAttached } from '../program/exec.js';

/** Answers each input with the time. */
const PROGRAM = 'process.stdin.on("data", () => console.log(Date.now()))';
const READINGS = 8;

interface Site {
  readonly docker: Docker;
  readonly runId: string;
  /** faultline's node image. */
  readonly image: string;
  readonly clock: Clock;
}

/**
 * Measures by how many milliseconds the engine's clock is ahead of the controller's. The time in the engine's own
 * `/info` would be too inexact, because that request is slow.
 */
export async function engineClockOffsetMs({ docker, runId, image, clock }: Site): Promise<number> {
  const container = await withDeadline(
    'creating the clock reader',
    docker.createContainer({
      ...ATTACHED,
      ...helperIdentity(runId, 'time'),
      Image: image,
      Entrypoint: [],
      Cmd: ['node', '--eval', PROGRAM],
      HostConfig: { NetworkMode: 'none', CapDrop: ['ALL'], LogConfig: { Type: 'none', Config: {} } },
    }),
  );
  try {
    const { input, output } = await startAttached(docker, container, 'the clock reader', () => undefined);
    let best = { tripMs: Infinity, offsetMs: 0 };
    for (let i = 0; i < READINGS; i++) {
      const askedMs = clock.wallMs();
      input.write('\n');
      const [answer] = (await withDeadline("reading the engine's clock", once(output, 'data'))) as [Buffer];
      const tripMs = clock.wallMs() - askedMs;
      if (tripMs < best.tripMs) best = { tripMs, offsetMs: Number(answer.toString()) - askedMs - tripMs / 2 };
    }
    return best.offsetMs;
  } finally {
    await removeContainer(container, 'the clock reader');
  }
}
