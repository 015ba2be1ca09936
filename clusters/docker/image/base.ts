import { createReadStream } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { FaultlineError, messageOf, within } from '../../../src/internal.js';
import { reasonOf, withDeadline } from '../deadline.js';
import { buildImage, followTransfer } from './build.js';
import { debianObstacle, hostNode, makeDebian, nodeObstacle } from './debian.js';
import { hashOfFile } from '../../shared/programs/bundle-files.js';
import {
  BASE_REPOSITORY,
  isAsGood,
  labelLine,
  offlineBase,
  ONLINE_FROM,
  onlineBase,
  packagesIn,
  PLAIN_LABEL,
  type BaseRecipe,
} from './recipe.js';
import {
  imageId,
  mayPull,
  tagImage,
  tagsOf,
  throwIfInterrupted,
  type ImageMode,
  type ImageRequest,
} from './request.js';

const PULL_MS = 10 * 60_000;
const IMPORT_MS = 5 * 60_000;

/**
 * The base images that a mode allows, in order of preference. The offline base is included only if the local node
 * binary can run on the engine.
 */
export async function basesOf(
  mode: ImageMode,
  architecture: string,
  packages: readonly string[] = [],
): Promise<readonly BaseRecipe[]> {
  const online = mode === 'offline' ? [] : [onlineBase(architecture, packages)];
  if (mode === 'online' || nodeObstacle(architecture) !== undefined) return online;
  return [...online, offlineBase(architecture, await hostNodeHash(), packages)];
}

/** By path. The program has about 100 MB, and a command looks for its image several times. */
const nodeHashes = new Map<string, string>();

async function hostNodeHash(): Promise<string> {
  const path = hostNode();
  const hash = nodeHashes.get(path) ?? (await hashOfFile(path));
  nodeHashes.set(path, hash);
  return hash;
}

/**
 * Tags of existing base images that satisfy a recipe and have extra packages, fewest extras first. Using one saves a
 * build.
 */
export async function richerBases(
  docker: ImageRequest['engine']['docker'],
  recipes: readonly BaseRecipe[],
): Promise<readonly string[]> {
  const images = await withDeadline('looking for images', docker.listImages({ filters: { label: [PLAIN_LABEL] } }));
  const found = images.flatMap((image) => {
    const tag = baseTagOf(image);
    if (tag === undefined) return [];
    const isRicher = recipes.some((recipe) => recipe.tag !== tag && isAsGood(image.Labels, recipe));
    return isRicher ? [{ tag, extra: packagesIn(image.Labels).length }] : [];
  });
  return found.sort((a, b) => a.extra - b.extra || (a.tag < b.tag ? -1 : 1)).map(({ tag }) => tag);
}

/**
 * Tags of all base images with these packages, if this machine cannot build offline. Another machine may have built
 * them, and their tags then depend on its Node.js.
 */
export async function basesOfOthers(
  { docker, facts }: ImageRequest['engine'],
  packages: readonly string[] = [],
): Promise<readonly string[]> {
  const obstacle = nodeObstacle(facts.architecture) ?? debianObstacle();
  if (obstacle === undefined) return [];
  const images = await withDeadline('looking for images', docker.listImages({ filters: { label: [PLAIN_LABEL] } }));
  const fitting = images.filter(({ Labels }) => packages.every((name) => packagesIn(Labels).includes(name)));
  return fitting.flatMap((image) => baseTagOf(image) ?? []);
}

/** The tag under which a base was built, or else the tag of its copy from a registry. */
function baseTagOf(image: Docker.ImageInfo): string | undefined {
  const tags = tagsOf(image);
  const built = tags.find((tag) => tag.startsWith(`${BASE_REPOSITORY}:`));
  return built ?? tags.find((tag) => tag.includes(`/${BASE_REPOSITORY}:`));
}

/**
 * Returns the first of `tags` that exists on the engine, or builds a base from one of the recipes. Throws
 * FaultlineError `no-image` with the reason that each recipe failed.
 */
export async function ensureBase(
  request: ImageRequest,
  recipes: readonly BaseRecipe[],
  tags: readonly string[],
): Promise<string> {
  if (request.force !== true)
    for (const tag of tags) if ((await imageId(request.engine.docker, tag)) !== undefined) return tag;
  const reasons: string[] = [];
  if (request.mode !== 'offline') {
    try {
      return await makeOnline(request, onlineBase(request.engine.facts.architecture, request.packages));
    } catch (error) {
      throwIfInterrupted(request.signal);
      const why = error instanceof FaultlineError ? messageOf(error) : reasonOf(error);
      reasons.push(`From a registry: ${why}`);
      if (request.mode === 'auto') request.log(`Cannot build from a registry: ${why}`);
    }
  }
  if (request.mode !== 'online') {
    const base = recipes.find(({ way }) => way === 'offline');
    const obstacle = nodeObstacle(request.engine.facts.architecture) ?? debianObstacle();
    if (base !== undefined && obstacle === undefined) {
      try {
        return await makeOffline(request, base);
      } catch (error) {
        throwIfInterrupted(request.signal);
        reasons.push(`Without a registry: ${error instanceof FaultlineError ? messageOf(error) : reasonOf(error)}`);
      }
    } else reasons.push(`Without a registry: ${obstacle}`);
  }
  throw new FaultlineError(
    'no-image',
    `There is no node image at ${request.engine.describe}, and it cannot be built.\n${reasons.join('\n')}`,
    {
      hint:
        `Run \`faultline image build --offline\` as root on a Debian machine with mmdebstrap, ` +
        `or \`faultline image build\` where the engine can pull ${ONLINE_FROM}.`,
    },
  );
}

async function makeOnline(request: ImageRequest, base: BaseRecipe): Promise<string> {
  const { docker } = request.engine;
  if ((await imageId(docker, ONLINE_FROM)) === undefined) {
    if (!mayPull(request.pull))
      throw new FaultlineError('no-image', `the engine has no image ${ONLINE_FROM}, and --pull is never`);
    request.log(`pulling ${ONLINE_FROM}`);
    const abortSignal = within(PULL_MS, request.signal);
    await followTransfer(
      'pull-failed',
      `${ONLINE_FROM} cannot be pulled`,
      (await docker.pull(ONLINE_FROM, { abortSignal })) as AsyncIterable<unknown>,
    );
  }
  request.log(`building ${base.tag} from ${ONLINE_FROM}`);
  await buildImage(request, base.tag, `${base.text}${labelLine(base.labels)}\n`, []);
  return base.tag;
}

async function makeOffline(request: ImageRequest, base: BaseRecipe): Promise<string> {
  const { docker } = request.engine;
  throwIfInterrupted(request.signal);
  request.log(`building ${base.tag} without a registry, from Debian packages; this can take a few minutes`);
  const tempDir = await mkdtemp(join(tmpdir(), 'faultline-image-'));
  try {
    const tar = join(tempDir, 'base.tar');
    await makeDebian({
      tar,
      node: hostNode(),
      packages: request.packages ?? [],
      tempDir,
      log: request.log,
      signal: request.signal,
    });
    request.log('importing it into the engine');
    const abortSignal = within(IMPORT_MS, request.signal);
    // Podman reads only one label from each instruction.
    const changes = Object.entries(base.labels).map(([name, value]) => labelLine({ [name]: value }));
    const output = await docker.importImage(createReadStream(tar), { changes, abortSignal });
    const id = await followTransfer('import-failed', 'The engine rejected the base image', output);
    await tagImage(docker, id, base.tag, request.force === true);
    return base.tag;
  } finally {
    await rm(tempDir, { recursive: true, force: true });
  }
}
