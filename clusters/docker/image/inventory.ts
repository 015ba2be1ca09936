import type Docker from 'dockerode';
import { reasonOf, statusOf } from '../deadline.js';
import { BASE_REPOSITORY, IMAGE_LABEL, NODE_REPOSITORY } from './recipe.js';
import { imageId, tagsOf } from './request.js';

const OUR_TAG = new RegExp(`^(${BASE_REPOSITORY}|${NODE_REPOSITORY}|faultline/helper):[0-9a-f]{16}$`);

/** An image that faultline made. */
export interface OwnImage {
  readonly id: string;
  /** `base` or `node`. */
  readonly kind: string;
  readonly tags: readonly string[];
  readonly bytes: number;
  /** Milliseconds since 1970. */
  readonly createdMs: number;
  /** Names of the containers that use it, running or not. */
  readonly usedBy: readonly string[];
}

/** The images that faultline built, node images before their bases, the newest first. */
export async function listImages(docker: Docker): Promise<readonly OwnImage[]> {
  const images = await docker.listImages({ filters: { label: [IMAGE_LABEL] } });
  const containers = await docker.listContainers({ all: true });
  const ours = await Promise.all(images.map((image) => isOurs(docker, image)));
  return images
    .filter((_, i) => ours[i])
    .map((image) => ({
      id: image.Id,
      kind: image.Labels?.[IMAGE_LABEL] ?? '?',
      tags: tagsOf(image),
      bytes: image.Size,
      createdMs: image.Created * 1000,
      usedBy: containers
        .filter(({ ImageID }) => ImageID === image.Id)
        .map(({ Names, Id }) => Names[0]?.replace(/^\//, '') ?? Id.slice(0, 12)),
    }))
    .sort((a, b) => {
      if (a.kind === b.kind) return b.createdMs - a.createdMs;
      return a.kind === 'node' ? -1 : 1;
    });
}

/**
 * An image built FROM ours inherits the label, so the tag decides. An image without a tag is ours if nothing was added
 * after the step that set the label, which is the last step of a base and the last but one of a node image.
 */
async function isOurs(docker: Docker, image: Docker.ImageInfo): Promise<boolean> {
  const tags = tagsOf(image);
  if (tags.length > 0) return tags.some((tag) => OUR_TAG.test(tag));
  try {
    const steps = (await docker.getImage(image.Id).history()) as readonly { readonly CreatedBy: string }[];
    const isBase = image.Labels[IMAGE_LABEL] === 'base';
    const isImportedBase = isBase && steps.length === 1;
    return isImportedBase || steps[isBase ? 0 : 1]?.CreatedBy.includes(`${IMAGE_LABEL}=`) === true;
  } catch (error) {
    if (statusOf(error) === 404) return false;
    throw error;
  }
}

/** Removes faultline's unused images. Returns a line per image, including the ones that are kept. */
export async function removeImages(docker: Docker): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const image of await listImages(docker)) lines.push(await removeImage(docker, image));
  return lines;
}

async function removeImage(docker: Docker, image: OwnImage): Promise<string> {
  const what = `${image.tags.join(', ') || image.id.slice(0, 19)} (${image.kind})`;
  if (image.usedBy.length > 0) return `kept ${what}: used by ${image.usedBy.join(', ')}`;
  try {
    // By tag, so that the user's tags stay. The engine deletes an image with its last tag, unless another builds on it.
    const names = image.tags.length === 0 ? [image.id] : image.tags.filter((tag) => OUR_TAG.test(tag));
    for (const name of names) await docker.getImage(name).remove();
    if ((await imageId(docker, image.id)) === undefined) return `removed ${what}`;
    const otherTags = image.tags.filter((tag) => !OUR_TAG.test(tag)).join(', ');
    const reason = otherTags === '' ? 'another image is built on it' : `it is also tagged ${otherTags}`;
    return `untagged ${names.join(', ')} (${image.kind}): the image stays because ${reason}`;
  } catch (error) {
    if (statusOf(error) === 404) return `removed ${what}: it was already gone`;
    if (statusOf(error) === 409) return `kept ${what}: ${reasonOf(error)}`;
    throw error;
  }
}
