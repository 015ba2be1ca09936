import { FaultlineError } from '../../../src/index.js';
import { basesOf, ensureBase, richerBases } from './base.js';
import { buildImage } from './build.js';
import { binaryObstacle, hostNode } from './debian.js';
import { bundleFiles, bundleFolder, hashOfFiles, type PackedFile } from '../../shared/programs/bundle-files.js';
import { nodeDockerfile, nodeTag } from './recipe.js';
import { imageId, throwIfInterrupted, type ImageRequest, type ReadyImage } from './request.js';

/**
 * Sees to it that the node image (a Debian with network tools and node, and faultline's compiled programs at
 * /opt/faultline) is on the engine. It is built only if there is none with the same content. Calls of one process for
 * one engine wait for each other; of builds by several processes the first to end counts. An interrupted or failed
 * build leaves no container and no file. FaultlineError `no-image`, `image-build`, `debian-failed`, `not-built`,
 * `interrupted`.
 */
export function ensureImage(request: ImageRequest): Promise<ReadyImage> {
  return oneAtATime(request, () => ensure(request));
}

/** The tag of the node image with the contents of now, if it is on the engine. */
export async function findImage(
  engine: ImageRequest['engine'],
  bundleDir = bundleFolder(),
): Promise<string | undefined> {
  const recipes = await basesOf('auto', engine.facts.architecture);
  return (
    await firstImage(
      engine.docker,
      [...recipes.map(({ tag }) => tag), ...(await richerBases(engine.docker, recipes))],
      hashOfFiles(programFiles(bundleDir)),
    )
  )?.tag;
}

async function ensure(request: ImageRequest): Promise<ReadyImage> {
  const { docker, facts } = request.engine;
  const files = programFiles(request.bundleDir ?? bundleFolder());
  const filesHash = hashOfFiles(files);
  const recipes = await basesOf(request.mode, facts.architecture, request.packages);
  if (recipes.length === 0)
    throw new FaultlineError(
      'no-image',
      `The node image cannot be made: ${binaryObstacle(hostNode(), facts.architecture)}`,
      { hint: 'Run `faultline image build` where the engine reaches a registry.' },
    );
  const bases = [...recipes.map(({ tag }) => tag), ...(await richerBases(docker, recipes))];
  const found = request.force === true ? undefined : await firstImage(docker, bases, filesHash);
  if (found !== undefined) return { ...found, built: false };
  const base = await ensureBase(request, recipes, bases);
  const tag = nodeTag(base, filesHash);
  request.log(`building ${tag}`);
  const id = await buildImage(request, tag, nodeDockerfile(base), files);
  return { id, tag, built: true };
}

function programFiles(bundleDir: string): readonly PackedFile[] {
  return bundleFiles(bundleDir).map((file) => ({ ...file, name: `faultline/${file.name}` }));
}

/** The first node image, in the order of the bases, that has files with this hash and is on the engine. */
async function firstImage(
  docker: ImageRequest['engine']['docker'],
  bases: readonly string[],
  filesHash: string,
): Promise<Omit<ReadyImage, 'built'> | undefined> {
  for (const base of bases) {
    const tag = nodeTag(base, filesHash);
    const id = await imageId(docker, tag);
    if (id !== undefined) return { id, tag };
  }
  return undefined;
}

/** The last call for each engine. */
const last = new Map<string, Promise<unknown>>();

async function oneAtATime<T>(request: ImageRequest, work: () => Promise<T>): Promise<T> {
  const key = request.engine.describe;
  const before = last.get(key) ?? Promise.resolve();
  // Who is interrupted while it waits does not start; that the one before failed is told to its own caller.
  const mine = before.then(ignore, ignore).then(() => {
    throwIfInterrupted(request.signal);
    return work();
  });
  last.set(key, mine);
  try {
    return await mine;
  } finally {
    if (last.get(key) === mine) last.delete(key);
  }
}

function ignore(): void {
  // Only its end matters.
}
