import { type ImageRequest, imageId, removeUntagged, tagImage, throwIfInterrupted } from './request.js';
import { FaultlineError, within } from '../../../src/internal.js';
import { packFiles, type PackedFile } from '../../shared/programs/bundle-files.js';
import { StringDecoder } from 'node:string_decoder';

/** The build timeout. An online build includes downloading packages. */
const BUILD_MS = 15 * 60_000;

const ESCAPE = String.fromCharCode(27);
/** Docker prints `Step 1/5 : FROM x` and ` ---> ID`. Podman prints `STEP 1/5: FROM x` and `--> ID`. */
const STEP = /^(step \d+\/\d+) ?: ([^\n]*)/i;
const LAYER = /^ ?-?--> ([0-9a-f]{12,})\s*$/;

/** One progress message of a build, pull or import. */
export interface EngineItem {
  readonly stream?: string;
  readonly status?: string;
  /** Deprecated since API 1.48 in favor of `errorDetail`. */
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
  readonly aux?: { readonly ID?: string };
}

/**
 * Builds and tags an image. Intermediate containers are always removed (`forcerm`), as are the layers of a failed
 * build. The engine cancels the build if the client disconnects. Throws FaultlineError `image-build`, with the failed
 * step's output, or `interrupted`.
 */
export async function buildImage(
  request: ImageRequest,
  tag: string,
  dockerfile: string,
  files: readonly PackedFile[],
): Promise<string> {
  const { docker } = request.engine;
  throwIfInterrupted(request.signal);
  const context = await packFiles([...files, { name: 'Dockerfile', bytes: Buffer.from(dockerfile) }]);
  const abortSignal = within(BUILD_MS, request.signal);
  let id: string;
  let layer: string | undefined;
  try {
    const output = await docker.buildImage(context, {
      rm: true,
      forcerm: true,
      nocache: request.force === true,
      abortSignal,
    });
    id = await followBuild(tag, output, request.log, (made) => (layer = made));
  } catch (error) {
    if (layer !== undefined) await removeUntagged(docker, layer);
    throwIfInterrupted(request.signal);
    throw error;
  } finally {
    context.destroy();
  }
  const full = (await imageId(docker, id)) ?? id;
  return tagImage(docker, full, tag, request.force === true);
}

/** Parses a response with one JSON object per line. Stream errors propagate. */
export async function* itemsOf(stream: AsyncIterable<unknown>): AsyncGenerator<EngineItem> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of stream) {
    const lines = (rest + (typeof chunk === 'string' ? chunk : decoder.write(chunk as Buffer))).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) if (line.trim() !== '') yield itemOf(line);
  }
  if (rest.trim() !== '') yield itemOf(rest);
}

function itemOf(line: string): EngineItem {
  try {
    const item: unknown = JSON.parse(line);
    if (typeof item === 'object' && item !== null) return item;
  } catch {
    // Treated as plain output below.
  }
  return { stream: `${line}\n` };
}

/**
 * Follows a build and returns the image ID. Calls `log` for each step and `layer` with each layer's ID. The engine
 * reports a failed build as the last item of a successful response; this throws FaultlineError `image-build` with the
 * failed step's output.
 */
export async function followBuild(
  what: string,
  stream: AsyncIterable<unknown>,
  log: (line: string) => void,
  layer: (id: string) => void = () => undefined,
): Promise<string> {
  let step = 'the start';
  let output = '';
  let id: string | undefined;
  for await (const item of itemsOf(stream)) {
    const error = errorOf(item);
    if (error !== undefined) {
      throw new FaultlineError(
        'image-build',
        `The build of ${what} failed at ${step}: ${error}\n${output.trimEnd()}`.trimEnd(),
        { hint: 'The full output of the failed step is shown above.' },
      );
    }
    id = item.aux?.ID ?? id;
    const made = LAYER.exec(item.stream ?? '')?.[1];
    if (made !== undefined) layer(made);
    const started = STEP.exec(item.stream ?? '');
    if (started !== null) {
      step = `"${started[1]} : ${started[2]}"`;
      output = '';
      log(`${started[1]?.toLowerCase()}: ${shortened(started[2] ?? '')}`);
    } else if (item.stream !== undefined) {
      output += plain(item.stream);
    } else if (item.status !== undefined) {
      output += `${item.status}\n`;
    }
  }
  if (id === undefined)
    throw new FaultlineError(
      'image-build',
      `The build of ${what} ended at ${step} without an image\n${output.trimEnd()}`.trimEnd(),
    );
  return id;
}

/** Follows a pull or import and returns its last status. Throws FaultlineError `code` with the engine's message. */
export async function followTransfer(code: string, what: string, stream: AsyncIterable<unknown>): Promise<string> {
  let last = '';
  for await (const item of itemsOf(stream)) {
    const error = errorOf(item);
    if (error !== undefined) throw new FaultlineError(code, `${what}: ${error}`);
    last = item.status?.trim() ?? last;
  }
  return last;
}

function errorOf({ error = '', errorDetail }: EngineItem): string | undefined {
  if (error === '' && errorDetail === undefined) return undefined;
  return (errorDetail?.message ?? '').trim() || error.trim() || 'the engine gave no reason';
}

/** Strips the colors that the engine adds to standard error. */
function plain(text: string): string {
  return text.replace(new RegExp(`${ESCAPE}\\[[0-9;]*m`, 'g'), '');
}

function shortened(text: string): string {
  return text.length > 100 ? `${text.slice(0, 97)}...` : text;
}
