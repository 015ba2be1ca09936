import { PassThrough, type Readable } from 'node:stream';
import type Docker from 'dockerode';
import { withDeadline } from '../deadline.js';

/** Options of a container whose program is talked to; its standard input ends with our connection. */
export const ATTACHED = {
  OpenStdin: true,
  StdinOnce: true,
  AttachStdin: true,
  AttachStdout: true,
  AttachStderr: true,
} as const;

/**
 * Starts such a container, and gives both ends of the conversation with its program. `what`, for messages; `onError`
 * gets what the program says on standard error.
 */
export async function startAttached(
  docker: Docker,
  container: Docker.Container,
  what: string,
  onError: (said: string) => void,
): Promise<{ readonly input: NodeJS.ReadWriteStream; readonly output: Readable }> {
  const input = await withDeadline(
    `${what}: attaching`,
    container.attach({ stream: true, hijack: true, stdin: true, stdout: true, stderr: true }),
  );
  const [output, errors] = [new PassThrough(), new PassThrough()];
  docker.modem.demuxStream(input, output, errors);
  input
    .on('end', () => output.end())
    .on('close', () => output.end())
    .on('error', () => output.end());
  errors.on('data', (chunk: Buffer) => onError(chunk.toString('utf8').trimEnd()));
  await withDeadline(`${what}: starting`, container.start());
  return { input, output };
}
