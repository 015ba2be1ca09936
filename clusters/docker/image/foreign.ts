import type Docker from 'dockerode';
import { FaultlineError } from '../../../src/internal.js';
import { reasonOf, removeContainer, statusOf, withDeadline } from '../deadline.js';
import type { Engine } from '../engine/connect.js';
import { helperIdentity } from '../labels.js';

/** Paths of the musl loader for each architecture, and the usual paths of glibc. */
const MUSL = ['/lib/ld-musl-x86_64.so.1', '/lib/ld-musl-aarch64.so.1'];
const GLIBC = [
  '/lib/x86_64-linux-gnu/libc.so.6',
  '/lib/aarch64-linux-gnu/libc.so.6',
  '/lib64/libc.so.6',
  '/usr/lib/libc.so.6',
];

/** The properties of a user-supplied image that a run depends on. */
export interface ImageFacts {
  /** Whether the image has only musl. With both C libraries, its programs may use either. */
  readonly musl: boolean;
  /** Whether the image contains faultline's bundled programs. */
  readonly programs: boolean;
}

/**
 * Inspects an image through a container that is never started. `program` is the path of a bundled program. Throws
 * FaultlineError `image-look`.
 */
export async function lookInto(
  docker: Docker,
  { image, runId, program }: { readonly image: string; readonly runId: string; readonly program: string },
): Promise<ImageFacts> {
  const container = await withDeadline(
    'inspecting the image',
    docker.createContainer({ Image: image, Entrypoint: [], Cmd: ['true'], ...helperIdentity(runId, 'inspect') }),
  );
  try {
    return {
      musl: (await hasAny(container, MUSL)) && !(await hasAny(container, GLIBC)),
      programs: await hasAny(container, [program]),
    };
  } finally {
    await removeContainer(container);
  }
}

/**
 * Throws FaultlineError `image-libc` for a musl (Alpine) image. libfaketime is built for glibc, and the musl loader
 * aborts any program that preloads it.
 */
export function requireGlibc(image: string, { musl }: ImageFacts): void {
  if (!musl) return;
  throw new FaultlineError(
    'image-libc',
    `the image "${image}" is built on musl (as Alpine is), but clock faults need libfaketime, which requires glibc`,
    {
      kind: 'usage',
      hint: 'Use an image based on Debian or another glibc system, or remove clock from --nemesis.',
    },
  );
}

/** Throws FaultlineError `image-architecture` for an image that the engine emulates, which no clock fault reaches. */
export async function requireNative({ docker, facts }: Engine, image: string): Promise<void> {
  const { Architecture } = await withDeadline('inspecting the image', docker.getImage(image).inspect());
  if (!Architecture || Architecture === facts.architecture) return;
  throw new FaultlineError(
    'image-architecture',
    `the image "${image}" is for ${Architecture}, but clock faults need one for the engine's ${facts.architecture}`,
    { kind: 'usage', hint: `Use an image for linux/${facts.architecture}, or remove clock from --nemesis.` },
  );
}

/** Creates FaultlineError `no-program`, for an image that lacks the program of a bundled system. */
export function noProgram(image: string, path: string): FaultlineError {
  return new FaultlineError(
    'no-program',
    `the image "${image}" does not have ${path}, the program of a system that is bundled with faultline`,
    {
      kind: 'usage',
      hint:
        "Omit --image: bundled systems run in faultline's node image. To extend that image, " +
        'build yours FROM it (see faultline image list). To test another system, also pass its --system.',
    },
  );
}

/** Whether a container, running or not, has any of these files. Throws FaultlineError `image-look`. */
export async function hasAny(container: Docker.Container, paths: readonly string[]): Promise<boolean> {
  for (const path of paths) {
    try {
      const answer = (await withDeadline(
        'inspecting the image',
        container.infoArchive({ path }),
      )) as NodeJS.ReadableStream;
      answer.resume();
      return true;
    } catch (error) {
      if (statusOf(error) !== 404)
        throw new FaultlineError('image-look', `cannot check whether the image has ${path}: ${reasonOf(error)}`, {
          cause: error,
        });
    }
  }
  return false;
}
