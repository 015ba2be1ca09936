import { FaultlineError, type Pull } from '../../../src/internal.js';
import { statusOf, withDeadline } from '../deadline.js';
import type { Engine } from '../engine/connect.js';

/** Removing a gigabyte-sized image is slow. */
const REMOVE_MS = 120_000;
const IMPLIED_REGISTRY = /^(localhost|docker\.io)\//;

/** `auto` uses the registry if it responds, and otherwise bootstraps Debian locally. */
export type ImageMode = 'auto' | 'online' | 'offline';

export interface ImageRequest {
  readonly engine: Pick<Engine, 'docker' | 'describe'> & { readonly facts: Pick<Engine['facts'], 'architecture'> };
  readonly mode: ImageMode;
  readonly pull?: Pull | undefined;
  /** Receives a line of progress per step. */
  readonly log: (line: string) => void;
  /** Cancels the build cleanly. */
  readonly signal: AbortSignal;
  /** Rebuilds the base and node images even if they exist. */
  readonly force?: boolean;
  /** Extra Debian packages for the system under test. The resulting image does not replace the standard one. */
  readonly packages?: readonly string[];
  /** The folder of the compiled bundle. Defaults to that of the running code. */
  readonly bundleDir?: string;
}

/** An image that is on the engine. */
export interface ReadyImage {
  readonly id: string;
  readonly tag: string;
  /** Whether it was built by this call. */
  readonly built: boolean;
}

/** The variable also covers commands without `--pull`, such as a replay of a run that was stored without it. */
export function mayPull(pull: Pull | undefined): boolean {
  return (pull ?? process.env['FAULTLINE_PULL']?.trim()) !== 'never';
}

/** Resolves a tag or ID to the full image ID, or undefined if there is no such image. */
export async function imageId(docker: Engine['docker'], name: string): Promise<string | undefined> {
  try {
    return (await withDeadline('looking for an image', docker.getImage(name).inspect())).Id;
  } catch (error) {
    if (statusOf(error) === 404) return undefined;
    throw error;
  }
}

/** An image's tags as Docker lists them. Podman also writes out the registry that a name implies. */
export function tagsOf({ RepoTags }: { readonly RepoTags?: readonly string[] | null | undefined }): string[] {
  const tags = (RepoTags ?? []).filter((tag) => tag !== '<none>:<none>');
  return [...new Set(tags.map((tag) => tag.replace(IMPLIED_REGISTRY, '')))];
}

/**
 * Tags a new image and returns the ID that the tag now refers to. If the tag exists, the new image is removed instead.
 * With `forced`, the new image wins, and the old one is removed unless a container uses it.
 */
export async function tagImage(docker: Engine['docker'], id: string, tag: string, forced: boolean): Promise<string> {
  const older = await imageId(docker, tag);
  if (older === id) return id;
  if (older !== undefined && !forced) {
    await removeUnused(docker, id);
    return older;
  }
  const [repo = tag, name = 'latest'] = tag.split(':');
  await withDeadline('tagging the image', docker.getImage(id).tag({ repo, tag: name }));
  if (older !== undefined) await removeUnused(docker, older);
  return id;
}

/** Removes an image unless it is in use (409) or already gone (404). */
async function removeUnused(docker: Engine['docker'], id: string): Promise<void> {
  try {
    await withDeadline('removing an image', docker.getImage(id).remove(), REMOVE_MS);
  } catch (error) {
    const status = statusOf(error);
    if (status !== 404 && status !== 409) throw error;
  }
}

/** Removes a leftover layer and its parents, unless it is tagged or another image builds on it. */
export async function removeUntagged(docker: Engine['docker'], id: string): Promise<void> {
  try {
    const image = await withDeadline('looking for an image', docker.getImage(id).inspect());
    if (tagsOf(image).length === 0) await removeUnused(docker, id);
  } catch (error) {
    if (statusOf(error) !== 404) throw error;
  }
}

/** Throws FaultlineError `interrupted` if the signal is aborted. */
export function throwIfInterrupted(signal: AbortSignal): void {
  if (signal.aborted) throw new FaultlineError('interrupted', 'The image build was interrupted');
}
