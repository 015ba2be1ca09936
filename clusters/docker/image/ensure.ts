import { FaultlineError } from '../../../src/internal.js';
import { basesOf, basesOfOthers, ensureBase, richerBases } from './base.js';
import { buildImage } from './build.js';
import { nodeObstacle } from './debian.js';
import { bundleFiles, bundleFolder, hashOfFiles, type PackedFile } from '../../shared/programs/bundle-files.js';
import { nodeDockerfile, nodeTag } from './recipe.js';
import { imageId, throwIfInterrupted, type ImageRequest, type ReadyImage } from './request.js';

/**
 * Builds the node image unless the engine has one with the same content. The image is Debian with network tools, node,
 * and faultline's compiled programs in /opt/faultline.
 *
 * Within a process, calls for the same engine run one at a time. Between processes, the first build to finish wins. An
 * interrupted or failed build leaves no containers or files. Throws FaultlineError `no-image`, `image-build`,
 * `debian-failed`, `not-built` or `interrupted`.
 */
export function ensureImage(request: ImageRequest): Promise<ReadyImage> {
  return oneAtATime(request, () => ensure(request));
}

/** The tag of the up-to-date node image, if the engine has it. */
export async function findImage(
  engine: ImageRequest['engine'],
  bundleDir = bundleFolder(),
): Promise<string | undefined> {
  const recipes = await basesOf('auto', engine.facts.architecture);
  const own = [...recipes.map(({ tag }) => tag), ...(await richerBases(engine.docker, recipes))];
  const bases = [...own, ...(await basesOfOthers(engine))];
  return (await firstImage(engine.docker, bases, hashOfFiles(programFiles(bundleDir))))?.tag;
}

async function ensure(request: ImageRequest): Promise<ReadyImage> {
  const { docker, facts } = request.engine;
  const files = programFiles(request.bundleDir ?? bundleFolder());
  const filesHash = hashOfFiles(files);
  const recipes = await basesOf(request.mode, facts.architecture, request.packages);
  if (recipes.length === 0)
    throw new FaultlineError('no-image', `The node image cannot be built: ${nodeObstacle(facts.architecture)}`, {
      hint: 'Run `faultline image build` with an engine that can reach a registry.',
    });
  const bases = [...recipes.map(({ tag }) => tag), ...(await richerBases(docker, recipes))];
  // These may be of an older version of faultline, so they count only if they already carry this version's programs.
  const others = request.mode === 'auto' ? await basesOfOthers(request.engine, request.packages) : [];
  const found = request.force === true ? undefined : await firstImage(docker, [...bases, ...others], filesHash);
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

/** The first existing node image, in the order of `bases`, whose files have this hash. */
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
  // A call that is interrupted while waiting never starts. An earlier call's error goes to its own caller.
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
  // Only completion matters.
}
