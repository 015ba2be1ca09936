import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { richerBases } from './base.js';
import { binaryObstacle, debianObstacle, nodeObstacle } from './debian.js';
import { followBuild, itemsOf } from './build.js';
import { ensureImage } from './ensure.js';
import {
  bundleFiles,
  bundleFolder,
  hashOfFiles,
  packFiles,
  systemProgramAt,
} from '../../shared/programs/bundle-files.js';
import { labelLine, nodeDockerfile, nodeTag, offlineBase, onlineBase, PACKAGES, shortHash } from './recipe.js';
import type { ImageMode, ImageRequest } from './request.js';

const folder = mkdtempSync(join(tmpdir(), 'fl-image-'));
mkdirSync(join(folder, 'server'));
writeFileSync(join(folder, 'server/main.js'), 'a');
writeFileSync(join(folder, 'server/main.js.map'), 'a');
writeFileSync(join(folder, 'chunk.js'), 'b');
afterAll(() => rmSync(folder, { recursive: true }));

describe('recipe', () => {
  it('has all packages online and offline, and is tagged by content', () => {
    const online = onlineBase('amd64');
    for (const name of PACKAGES) {
      expect(online.text).toContain(name);
      expect(offlineBase('amd64', 'x').text).toContain(name);
    }
    expect(online.text).toMatch(/^FROM node:26-bookworm-slim\nRUN apt-get update/);
    expect(labelLine(online.labels)).toBe(
      `LABEL faultline.image="base" faultline.plain="${online.tag}" faultline.packages=""`,
    );
    expect(online.tag).toMatch(/^faultline\/base:[0-9a-f]{16}$/);
    expect(nodeDockerfile('faultline/base:1')).toMatch(
      /^FROM faultline\/base:1\n[^]*COPY faultline\/ \/opt\/faultline\/\nLABEL faultline\.image=node\n/,
    );
    const tags = [online, onlineBase('arm64'), offlineBase('amd64', 'x'), offlineBase('amd64', 'y')].flatMap(
      ({ tag }) => [tag, nodeTag(tag, 'f'), nodeTag(tag, 'g')],
    );
    expect(new Set(tags).size).toBe(tags.length);
  });

  it('ignores the order of packages', () => {
    expect(offlineBase('amd64', 'x', ['b', 'a', 'b'])).toEqual(offlineBase('amd64', 'x', ['a', 'b']));
  });

  it('hashes lists, not their concatenation', () => {
    expect(shortHash(['ab', 'c'])).not.toBe(shortHash(['a', 'bc']));
  });
});

describe('files', () => {
  it('are the bundle without source maps, plus a package.json', () => {
    expect(bundleFiles(folder).map(({ name }) => name)).toEqual(['chunk.js', 'package.json', 'server/main.js']);
    expect(bundleFolder(folder)).toBe(folder);
    expect(() => bundleFolder('/nonexistent/a/b/c')).toThrow(expect.objectContaining({ code: 'not-built' }) as Error);
  });

  it('of systems are matched by path, not by name alone', () => {
    const root = join(folder, 'package');
    const bundle = join(root, 'dist/bundle');
    mkdirSync(join(bundle, 'supervisor'), { recursive: true });
    writeFileSync(join(bundle, 'supervisor/main.js'), '');
    const places = ['dist/bundle/supervisor', 'dist/systems/redis/supervisor', 'systems/redis/supervisor'];
    expect(places.map((place) => systemProgramAt(join(root, place, 'main.js'), bundle))).toEqual(
      places.map(() => 'supervisor/main.js'),
    );
    const others = [
      '../mydb/supervisor/main.js',
      'examples/supervisor/main.js',
      'systems/redis/server/main.js',
      'systems/redis/supervisor/other.js',
    ];
    expect(others.map((place) => systemProgramAt(join(root, place), bundle))).toEqual(others.map(() => undefined));
  });

  it('have an archive and hash that depend on content but not on order', async () => {
    const file = fc.record({
      name: fc.stringMatching(/^[a-z]{1,8}$/),
      bytes: fc.uint8Array({ maxLength: 700 }).map((bytes) => Buffer.from(bytes)),
    });
    await fc.assert(
      fc.asyncProperty(
        fc.uniqueArray(file, { selector: ({ name }) => name, minLength: 1, maxLength: 5 }),
        async (files) => {
          const reversed = [...files].reverse();
          expect(hashOfFiles(reversed)).toBe(hashOfFiles(files));
          expect((await buffer(await packFiles(reversed))).equals(await buffer(await packFiles(files)))).toBe(true);
          const [first, ...rest] = files;
          if (first !== undefined)
            expect(
              hashOfFiles([{ ...first, bytes: Buffer.concat([first.bytes, Buffer.from('x')]) }, ...rest]),
            ).not.toBe(hashOfFiles(files));
        },
      ),
      { numRuns: 50 },
    );
  });
});

describe('engine output', () => {
  it('is parsed however it is chunked', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.string({ unit: 'grapheme' }), { maxLength: 6 }),
        fc.integer({ min: 1, max: 9 }),
        async (texts, size) => {
          const bytes = Buffer.from(texts.map((stream) => `${JSON.stringify({ stream })}\r\n`).join(''));
          const pieces = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
            bytes.subarray(i * size, (i + 1) * size),
          );
          const items = [];
          for await (const item of itemsOf(Readable.from(pieces))) items.push(item.stream);
          expect(items).toEqual(texts);
        },
      ),
    );
  });

  it('fails with the last step and its output, also when no image is produced', async () => {
    const items = [
      { stream: 'Step 1/2 : FROM x\n' },
      { stream: ' ---> 0123456789ab\n' },
      { stream: 'Step 2/2 : RUN y' },
      { stream: '\n' },
      { stream: 'one\n' },
      { stream: 'two\n' },
    ];
    const said = (more: readonly unknown[]): Readable =>
      Readable.from([...items, ...more].map((item) => Buffer.from(`${JSON.stringify(item)}\n`)));
    const steps: string[] = [];
    const layers: string[] = [];
    await expect(
      followBuild(
        't',
        said([{ error: 'code: 1' }]),
        (line) => steps.push(line),
        (id) => layers.push(id),
      ),
    ).rejects.toMatchObject({
      code: 'image-build',
      message: 'The build of t failed at "Step 2/2 : RUN y": code: 1\n\none\ntwo',
    });
    expect([steps, layers]).toEqual([['step 1/2: FROM x', 'step 2/2: RUN y'], ['0123456789ab']]);
    const ofPodman = [{ stream: 'STEP 1/2: FROM x\n' }, { stream: '--> ba9876543210\n' }, { error: 'no' }];
    await expect(
      followBuild(
        't',
        said(ofPodman),
        () => undefined,
        (id) => layers.push(id),
      ),
    ).rejects.toThrow('failed at "STEP 1/2 : FROM x"');
    expect(layers.at(-1)).toBe('ba9876543210');
    await expect(followBuild('t', said([]), () => undefined)).rejects.toMatchObject({ code: 'image-build' });
    expect(await followBuild('t', said([{ aux: { ID: 'sha256:1' } }]), () => undefined)).toBe('sha256:1');
  });
});

describe('a base with the packages of other systems', () => {
  it('is reused, fewest extras first, unless it lacks a package or has another recipe', async () => {
    const images = [['a', 'b', 'c'], ['a', 'b'], ['b'], ['a']].map((packages) => offlineBase('amd64', 'x', packages));
    const listed = [...images, offlineBase('amd64', 'other node', ['a', 'b'])].map(({ tag, labels }) => ({
      RepoTags: [tag],
      Labels: labels,
    }));
    const docker = {
      listImages: async () => [...listed, { RepoTags: null, Labels: images[0]?.labels }],
    } as unknown as ImageRequest['engine']['docker'];
    expect(await richerBases(docker, [offlineBase('amd64', 'x', ['a'])])).toEqual([images[1]?.tag, images[0]?.tag]);
    expect(await richerBases(docker, [offlineBase('amd64', 'x')])).toHaveLength(4);
    expect(await richerBases(docker, [onlineBase('amd64')])).toEqual([]);
  });

  const { tag, labels } = offlineBase('amd64', 'x', ['a']);

  it.each([
    [[`localhost/${tag}`], [tag]],
    [[`docker.io/${tag}`], [tag]],
    [[`registry.test:5000/team/${tag}`], [`registry.test:5000/team/${tag}`]],
    [[`registry.test/${tag}`, `localhost/${tag}`], [tag]],
    [[`my-${tag}`, 'localhost/shop:1'], []],
  ])('with the tags %j is found as %j', async (RepoTags, found) => {
    const docker = { listImages: async () => [{ RepoTags, Labels: labels }] };
    const plain = offlineBase('amd64', 'x');
    expect(await richerBases(docker as unknown as ImageRequest['engine']['docker'], [plain])).toEqual(found);
  });
});

describe('ensureImage with an engine that does nothing', () => {
  const missing = Object.assign(new Error('(HTTP code 404) no such image'), { statusCode: 404 });
  const pulls: string[] = [];
  const request = (mode: ImageMode, architecture: string, signal = new AbortController().signal): ImageRequest => {
    const docker = {
      getImage: () => ({ inspect: () => Promise.reject(missing) }),
      listImages: async () => [],
      pull: async (name: string) => {
        pulls.push(name);
        return Readable.from([Buffer.from('{"status":"Pulling"}\n{"error":"no such host"}\n')]);
      },
    };
    return {
      engine: {
        docker: docker as unknown as ImageRequest['engine']['docker'],
        describe: `stub ${architecture}`,
        facts: { architecture },
      },
      mode,
      pull: 'missing',
      log: () => undefined,
      signal,
      bundleDir: folder,
    };
  };

  it('names both reasons and the command', async () => {
    await expect(ensureImage(request('auto', 'no-such-cpu'))).rejects.toMatchObject({
      code: 'no-image',
      message: expect.stringMatching(
        /From a registry: node:26-bookworm-slim cannot be pulled: no such host\nWithout a registry: .*(-cpu|libnode)/,
      ) as string,
      hint: expect.stringContaining('faultline image build --offline') as string,
    });
    expect(pulls).toEqual(['node:26-bookworm-slim']);
  });

  it('uses no registry offline and does not bootstrap online', async () => {
    pulls.length = 0;
    await expect(ensureImage(request('offline', 'no-such-cpu'))).rejects.toMatchObject({ code: 'no-image' });
    expect(pulls).toEqual([]);
    await expect(ensureImage(request('online', 'amd64'))).rejects.toMatchObject({
      code: 'no-image',
      message: expect.not.stringContaining('Without a registry') as string,
    });
  });

  it.each([
    ['the option', 'never'],
    ['the variable, which every test sets', undefined],
  ] as const)('names the missing image instead of pulling it, if %s says never', async (_, pull) => {
    pulls.length = 0;
    await expect(ensureImage({ ...request('online', 'amd64'), pull })).rejects.toThrow(
      'the engine has no image node:26-bookworm-slim, and --pull is never',
    );
    expect(pulls).toEqual([]);
  });

  it('does not start when it is interrupted', async () => {
    await expect(ensureImage(request('auto', 'amd64', AbortSignal.abort()))).rejects.toMatchObject({
      code: 'interrupted',
    });
  });
});

describe('a machine that cannot bootstrap Debian', () => {
  it('reports the reason', () => {
    writeFileSync(join(folder, 'script'), '#!/bin/sh\n');
    expect(binaryObstacle(join(folder, 'script'), 'amd64')).toContain('is not a Linux program');
    expect(nodeObstacle('amd64', { node_shared: true })).toMatch(/linked to libnode.*self-contained build/);
    expect(nodeObstacle('amd64', { node_shared_openssl: true })).toContain('linked to openssl');
    expect(debianObstacle('/nonexistent', 0)).toMatch(/mmdebstrap is not installed|Linux machine/);
  });
});
