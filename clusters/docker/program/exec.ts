import { PassThrough, type Duplex, type Readable } from 'node:stream';
import type Docker from 'dockerode';
import { FaultlineError, timeoutHint, type ExecResult } from '../../../src/internal.js';
import { orTimeout } from '../../shared/async.js';
import { reasonOf, removeContainer, withDeadline } from '../deadline.js';
import { MISSING_FILE_HINT } from './files.js';

export const EXEC_TIMEOUT_MS = 30_000;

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
      'creating the command',
      container.exec({ Cmd: [...argv], AttachStdin: input !== undefined, AttachStdout: true, AttachStderr: true }),
    );
    const stream = await withDeadline('starting the command', exec.start({ hijack: true, stdin: input !== undefined }));
    const output = gather(container.modem as Docker['modem'], stream);
    if (input !== undefined) stream.end(input);
    const { stdout, stderr } = await until(output, timeoutMs, argv, () => stream.destroy());
    // The exit code is known only once the streams have ended.
    const { ExitCode, Running } = await withDeadline('asking for the exit code', exec.inspect());
    if (Running) throw new Error('the connection to the Docker engine was closed while it ran');
    return { exitCode: ExitCode ?? -1, stdout, stderr };
  } catch (cause) {
    if (cause instanceof FaultlineError) throw cause;
    throw execFailure(argv[0], cause);
  }
}

/** Runs a command in a temporary container. Throws FaultlineError `exec-failed` or `exec-timeout`. */
export async function runOnce(
  docker: Docker,
  options: Docker.ContainerCreateOptions,
  request: ExecRequest,
): Promise<ExecResult> {
  const { argv, timeoutMs, input } = request;
  let container: Docker.Container | undefined;
  try {
    container = await withDeadline(
      'creating a container',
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
    const stream = await withDeadline('attaching to the container', attach(container, input !== undefined));
    const output = gather(docker.modem, stream);
    await withDeadline('starting the container', container.start());
    if (input !== undefined) stream.end(input);
    const { stdout, stderr } = await until(output, timeoutMs, argv, () => stream.destroy());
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

/**
 * Attaches to a container's output, and to its input if `stdin` is set. The request must have no body: the engine does
 * not read it, so it can end up in the container's input. dockerode's own `attach` sends its options as a body.
 */
export function attach(container: Docker.Container, stdin: boolean): Promise<Duplex> {
  const request = {
    method: 'POST',
    path: `/containers/${container.id}/attach?`,
    options: { stream: true, stdin, stdout: true, stderr: true },
    file: Buffer.alloc(0),
    hijack: true,
    isStream: true,
    openStdin: stdin,
    statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
  };
  const modem = container.modem as Docker['modem'];
  return new Promise((resolve, reject) => {
    modem.dial(request, (error, stream) => (error === null ? resolve(stream as Duplex) : reject(error)));
  });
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

/** Collects standard output and error until the stream ends. */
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
    // Demultiplexed data arrives in later ticks.
    stream.on('end', () => setImmediate(done)).on('close', () => setImmediate(done));
  });
}

async function until<T>(work: Promise<T>, timeoutMs: number, argv: readonly string[], giveUp: () => void): Promise<T> {
  const late = (limitMs: number): FaultlineError =>
    new FaultlineError('exec-timeout', `${argv.join(' ')}: did not finish within ${limitMs} ms`, {
      hint: timeoutHint(),
    });
  return orTimeout(work, timeoutMs, late).catch((error: unknown) => {
    giveUp();
    throw error;
  });
}

/** Options for a container with attached standard streams. Its input closes when the controller disconnects. */
export const ATTACHED = {
  OpenStdin: true,
  StdinOnce: true,
  AttachStdin: true,
  AttachStdout: true,
  AttachStderr: true,
} as const;

/**
 * Starts an `ATTACHED` container and returns its input and output. `what` names it in messages, and `onError` receives
 * its standard error.
 */
export async function startAttached(
  docker: Docker,
  container: Docker.Container,
  what: string,
  onError: (said: string) => void,
): Promise<{ readonly input: NodeJS.ReadWriteStream; readonly output: Readable }> {
  const input = await withDeadline(`${what}: attaching`, attach(container, true));
  const output = new PassThrough();
  const errors = new PassThrough();
  docker.modem.demuxStream(input, output, errors);
  input
    .on('end', () => output.end())
    .on('close', () => output.end())
    .on('error', () => output.end());
  errors.on('data', (chunk: Buffer) => onError(chunk.toString('utf8').trimEnd()));
  await withDeadline(`${what}: starting`, container.start());
  return { input, output };
}
