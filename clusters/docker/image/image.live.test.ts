// @module-tag long
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { messageOf } from '../../../src/internal.js';
import { connectEngine, type Engine } from '../engine/connect.js';
import { buildImage } from './build.js';
import { debianObstacle, nodeObstacle } from './debian.js';
import { ensureImage } from './ensure.js';
import { listImages, removeImages } from './inventory.js';

const engine = await connectEngine().catch((error: unknown) => messageOf(error));
const obstacle = typeof engine === 'string' ? engine : (nodeObstacle(engine.facts.architecture) ?? debianObstacle());

describe.skipIf(obstacle !== undefined)(
  `node image on an engine${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  () => {
    const { docker } = engine as Engine;
    const bundleDir = mkdtempSync(join(tmpdir(), 'fl-bundle-'));
    mkdirSync(join(bundleDir, 'server'));
    writeFileSync(
      join(bundleDir, 'server/main.js'),
      `import { text } from '../text.js';\nprocess.stdout.write(text);\n// ${Date.now()} ${Math.random()}\n`,
    );
    writeFileSync(join(bundleDir, 'text.js'), "export const text = 'a module runs';\n");
    const lines: string[] = [];
    const request = {
      engine: engine as Engine,
      mode: 'offline',
      log: (line: string) => lines.push(line),
      signal: new AbortController().signal,
      bundleDir,
    } as const;

    afterAll(async () => {
      const image = await ensureImage(request);
      await docker.getImage(image.tag).remove();
      rmSync(bundleDir, { recursive: true });
    });

    it('is built once, even by concurrent calls, and then reused', async () => {
      const [first, second] = await Promise.all([ensureImage(request), ensureImage(request)]);
      expect([first.built, second.built]).toEqual([true, false]);
      expect(second.id).toBe(first.id);
      expect(lines.join('\n')).toContain('step 3/5: COPY faultline/ /opt/faultline/');
      const linesBefore = lines.length;
      expect(await ensureImage(request)).toEqual({ ...first, built: false });
      expect(lines).toHaveLength(linesBefore);
    }, 180_000);

    it('has the tools, runs modules, and its processes keep their faked clock', async () => {
      const { tag } = await ensureImage(request);
      const script = [
        'node --version',
        'nft --version',
        'python3 -c "import socket, struct, sys, heapq, time, random, select, os; print(sys.version_info[0])"',
        'strace --version | head -1',
        'node /opt/faultline/server/main.js',
        "echo; LD_PRELOAD=$(ls /usr/lib/*/faketime/libfaketime.so.1) FAKETIME='2001-01-01 00:00:00' date +%Y",
      ].join(' && ');
      const said = await run(docker, tag, script);
      expect(said).toContain(process.version);
      expect(said).toMatch(/nftables v\d/);
      expect(said).toMatch(/strace -- version \d/);
      expect(said).toMatch(/a module runs\s+2001\s*$/);
    });

    it('shows the full output of a failed step and leaves no container', async () => {
      const dockerfile =
        `FROM ${await baseTag(docker)}\nRUN echo not shown\n` + 'RUN seq 1 300; echo the reason >&2; exit 3\n';
      const failure = await buildImage(request, 'faultline/node:failing', dockerfile, []).catch(messageOf);
      expect(failure).toContain('failed at "Step 3/3 : RUN seq 1 300');
      for (const line of ['\n1\n', '\n150\n', '\n300\n', 'the reason', 'code: 3']) expect(failure).toContain(line);
      expect(failure).not.toContain('not shown');
      expect(
        (await docker.listContainers({ all: true })).filter(({ Command }) => Command.includes('seq 1 300')),
      ).toEqual([]);
    });

    it('stops an interrupted build cleanly', async () => {
      const controller = new AbortController();
      const build = buildImage(
        {
          ...request,
          signal: controller.signal,
          log: (line) => {
            if (line.includes('sleep')) setTimeout(() => controller.abort(), 300);
          },
        },
        'faultline/node:interrupted',
        `FROM ${await baseTag(docker)}\nRUN sleep 61\n`,
        [],
      );
      let started = NaN;
      controller.signal.addEventListener('abort', () => (started = performance.now()));
      await expect(build).rejects.toMatchObject({ code: 'interrupted' });
      expect(performance.now() - started).toBeLessThan(10_000);
      await expect
        .poll(
          async () =>
            (await docker.listContainers({ all: true })).filter(({ Command }) => Command.includes('sleep 61')).length,
        )
        .toBe(0);
    });

    it('stops an interrupted Debian bootstrap cleanly', async () => {
      const controller = new AbortController();
      // Other tests may be building images too, so this build gets a temporary folder of its own.
      const temporary = mkdtempSync(join(tmpdir(), 'fl-bootstrap-'));
      vi.stubEnv('TMPDIR', temporary);
      onTestFinished(() => {
        vi.unstubAllEnvs();
        rmSync(temporary, { recursive: true });
      });
      const processes = (): string => execFileSync('ps', ['-eww', '-o', 'args'], { encoding: 'utf8' });
      let duringBuild = '';
      const forced = ensureImage({
        ...request,
        force: true,
        signal: controller.signal,
        log: (line) => {
          if (!line.startsWith('extracting')) return;
          duringBuild = processes();
          controller.abort();
        },
      });
      await expect(forced).rejects.toMatchObject({ code: 'interrupted' });
      expect(duringBuild).toContain(temporary);
      expect(processes()).not.toContain(temporary);
      expect(readdirSync(temporary)).toEqual([]);
    }, 120_000);

    it('is listed, kept while a container uses it, and removed when none does', async () => {
      const { tag, id } = await ensureImage(request);
      const only = {
        listImages: async () => (await docker.listImages()).filter(({ Id }) => Id === id),
        listContainers: docker.listContainers.bind(docker),
        getImage: docker.getImage.bind(docker),
      } as unknown as Engine['docker'];
      const container = await docker.createContainer({ Image: tag, Cmd: ['true'] });
      try {
        const name = (await container.inspect()).Name.slice(1);
        expect((await listImages(docker)).find((image) => image.id === id)).toMatchObject({
          kind: 'node',
          tags: [tag],
          usedBy: [name],
        });
        expect(await removeImages(only)).toEqual([`kept ${tag} (node): used by ${name}`]);
        for (const options of [{ repo: `faultline-test/derived-${process.pid}` }, {}]) {
          const { Id } = (await container.commit(options)) as { Id: string };
          const listed = await listImages(docker);
          await docker.getImage(Id).remove();
          expect(listed.map((image) => image.id)).not.toContain(Id);
        }
      } finally {
        await container.remove();
      }
      const alias = `faultline-test/alias-${process.pid}:latest`;
      await docker.getImage(id).tag({ repo: alias });
      expect(await removeImages(only)).toEqual([
        `untagged ${tag} (node): the image stays because it is also tagged ${alias}`,
      ]);
      await docker.getImage(id).tag({ repo: tag });
      await docker.getImage(alias).remove();
      expect(await removeImages(only)).toEqual([`removed ${tag} (node)`]);
      expect((await listImages(docker)).filter((image) => image.id === id)).toEqual([]);
    });
  },
);

async function baseTag(docker: Engine['docker']): Promise<string> {
  return (await listImages(docker)).find(({ kind, tags }) => kind === 'base' && tags.length > 0)?.tags[0] ?? '';
}

async function run(docker: Engine['docker'], image: string, script: string): Promise<string> {
  const output = new PassThrough();
  let said = '';
  output.on('data', (chunk: Buffer) => (said += chunk.toString()));
  await docker.run(image, ['sh', '-c', script], output, { Tty: true, HostConfig: { AutoRemove: true } });
  return said;
}
