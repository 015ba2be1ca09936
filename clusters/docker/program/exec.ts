import { PassThrough, type Readable } from 'node:stream';
import type Docker from 'dockerode';
import { FaultlineError, type ExecResult } from '../../../src/index.js';
import { orTimeout } from '../../shared/async.js';
import { reasonOf, removeContainer, withDeadline } from '../deadline.js';
import { MISSING_FILE_HINT } from './files.js';

export interface ExecRequest {
  readonly argv: readonly [string, ...string[]];
  readonly timeoutMs: number;
  readonly input?: string;
}

/** Runs a command in a running container. Throws FaultlineError `exec-failed` or `exec-timeout`. */
export async function execIn(container: Docker.Container, request: ExecRequest): Promise<ExecResult> {
  const { argv, timeoutMs, input } = request;
  try {
    const exec = await withDeadline(
      'making the command',
      container.exec({ Cmd: [...argv], AttachStdin: input !== undefined, AttachStdout: true, AttachStderr: true }),
    );
    const stream = await withDeadline('starting the command', exec.start({ hijack: true, stdin: input !== undefined }));
    const output = gather(container.modem as Docker['modem'], stream);
    if (input !== undefined) stream.end(input);
    const { stdout, stderr } = await until(output, timeoutMs, argv, () => stream.destroy());
    // The exit code is known only once the streams have ended.
    const { ExitCode } = await withDeadline('asking for the exit code', exec.inspect());
    return { exitCode: ExitCode ?? -1, stdout, stderr };
  } catch (cause) {
    if (cause instanceof FaultlineError) throw cause;
    throw execFailure(argv[0], cause);
  }
}

/**
 * Runs a command in a container of its own that is gone afterwards. Throws FaultlineError `exec-failed` or
 * `exec-timeout`.
 */
export async function runOnce(
  docker: Docker,
  options: Docker.ContainerCreateOptions,
  request: ExecRequest,
): Promise<ExecResult> {
  const { argv, timeoutMs, input } = request;
  let container: Docker.Container | undefined;
  try {
    container = await withDeadline(
      'making a container',
      docker.createContainer({
        ...options,
        Entrypoint: [],
        Cmd: [...argv],
        OpenStdin: input !== undefined,
        StdinOnce: true,
        AttachStdin: input !== undefined,
        AttachStdout: true,
        AttachStderr: true,
      }),
    );
    const stream = await withDeadline(
      'attaching to the container',
      container.attach({ stream: true, stdin: input !== undefined, stdout: true, stderr: true, hijack: true }),
    );
    const output = gather(docker.modem, stream);
    await withDeadline('starting the container', container.start());
    if (input !== undefined) stream.end(input);
    const { stdout, stderr } = await until(output, timeoutMs, argv, () => (stream as unknown as Readable).destroy());
    const { StatusCode } = (await withDeadline('waiting for the container', container.wait())) as {
      readonly StatusCode: number;
    };
    return { exitCode: StatusCode, stdout, stderr };
  } catch (cause) {
    if (cause instanceof FaultlineError) throw cause;
    throw execFailure(argv[0], cause);
  } finally {
    if (container !== undefined) await removeContainer(container);
  }
}

function execFailure(program: string, cause: unknown): FaultlineError {
  const reason = reasonOf(cause);
  const missing = /executable file not found|no such file or directory/i.test(reason);
  return new FaultlineError(
    'exec-failed',
    missing ? `there is no program ${program} in the image: ${reason}` : `cannot run ${program}: ${reason}`,
    {
      cause,
      ...(missing ? { hint: `Use an image that has it (--image, or image in the system). ${MISSING_FILE_HINT}` } : {}),
    },
  );
}

/** Both outputs as text, when the stream has ended. */
function gather(
  modem: Docker['modem'],
  stream: NodeJS.ReadWriteStream,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const outputs = [new PassThrough(), new PassThrough()] as const;
  modem.demuxStream(stream, ...outputs);
  const texts = outputs.map((output) => {
    const chunks: Buffer[] = [];
    output.on('data', (chunk: Buffer) => chunks.push(chunk));
    return (): string => Buffer.concat(chunks).toString('utf8');
  });
  return new Promise((resolve, reject) => {
    stream.on('error', reject);
    const done = (): void => resolve({ stdout: texts[0]?.() ?? '', stderr: texts[1]?.() ?? '' });
    // What was demultiplexed arrives in the next turns.
    stream.on('end', () => setImmediate(done)).on('close', () => setImmediate(done));
  });
}

async function until<T>(work: Promise<T>, timeoutMs: number, argv: readonly string[], giveUp: () => void): Promise<T> {
  const message = `${argv.join(' ')}: not done within ${timeoutMs} ms`;
  return orTimeout(work, timeoutMs, () => new FaultlineError('exec-timeout', message)).catch((error: unknown) => {
    giveUp();
    throw error;
  });
}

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
