import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { messageOf } from '../../../../src/internal.js';
import { connectEngine } from '../../engine/connect.js';
import { imageId } from '../../image/request.js';
import { runOnce } from '../../program/exec.js';
import { composeImages, composeObstacle } from '../../testing/compose-images.js';
import { ProjectImages } from './images.js';
import { imageOf, type Service } from './project.js';
import { findCompose, resolveProject } from './resolve.js';

const obstacle = await composeObstacle();

/** The image of `app` starts from that of `base`, which has the file `version`. */
async function twoStages() {
  const [{ docker }, compose, { REDIS_IMAGE }] = await Promise.all([connectEngine(), findCompose(), composeImages()]);
  const folder = mkdtempSync(join(tmpdir(), 'fl-images-'));
  const usersTag = `faultline-test/stale:${process.pid}`;
  const tags = new Set<string>();
  onTestFinished(async () => {
    for (const tag of [...tags, usersTag]) await docker.getImage(tag).remove();
    rmSync(folder, { recursive: true });
  });
  await docker.getImage(REDIS_IMAGE ?? '').tag({ repo: 'faultline-test/stale', tag: String(process.pid) });
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const services = {
    app: { build: { context: '.', dockerfile_inline: `FROM ${usersTag}` } },
    base: { image: usersTag, build: { context: '.', args: { REDIS_IMAGE } } },
  };
  write('compose.yaml', JSON.stringify({ services }));
  write('Dockerfile', 'ARG REDIS_IMAGE\nFROM $REDIS_IMAGE\nCOPY version /\n');
  const fetch = async (changes: Service = {}) => {
    const project = await resolveProject(compose, [folder]);
    Object.assign(project.file.services['app'] ?? {}, changes);
    const images = new ProjectImages(compose, docker, project, { pull: 'never', isFresh: true });
    await images.fetch(['app']);
    for (const tag of Object.values(images.project.built ?? {})) tags.add(tag);
    return { image: imageOf(images.project, 'app'), failure: images.failures.get('app') };
  };
  const versionIn = async (Image: string) =>
    (await runOnce(docker, { Image }, { argv: ['cat', '/version'], timeoutMs: 60_000 })).stdout;
  return { docker, usersTag, write, fetch, versionIn };
}

describe.skipIf(obstacle !== undefined)('the images of a project', { timeout: 180_000 }, () => {
  it("are built from the current sources, and leave neither the user's tags changed nor old images", async () => {
    const { docker, usersTag, write, fetch, versionIn } = await twoStages();
    const usersImage = await imageId(docker, usersTag);
    write('version', `old ${usersTag}`);
    const first = await fetch();
    expect(first.failure).toBeUndefined();
    const oldId = (await imageId(docker, first.image)) ?? '';
    write('version', 'new');
    expect(await versionIn((await fetch()).image)).toBe('new');
    expect(await imageId(docker, usersTag)).toBe(usersImage);
    expect(await imageId(docker, oldId)).toBeUndefined();

    write('Dockerfile', 'FROM scratch\nCOPY missing /\n');
    expect(messageOf((await fetch()).failure)).toContain('cannot build the image of base');
  });

  it.each<[Service, string]>([
    [{ build: { dockerfile_inline: 'FROM faultline-test/absent' } }, 'no image faultline-test/absent, from which app'],
    [{ build: { context: 'https://example.invalid/app.git' } }, 'app is built from a remote context'],
    [{ pre_start: [{ image: 'faultline-test/absent' }] }, 'no image faultline-test/absent, which app needs'],
  ])('are refused if %j needs a pull that is forbidden', async (changes, message) => {
    const { write, fetch } = await twoStages();
    write('version', 'new');
    expect(messageOf((await fetch(changes)).failure)).toContain(message);
  });
});
