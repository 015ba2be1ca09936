// @module-tag long
import { mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { engineObstacle, provisioned } from '../../clusters/docker/testing/engine.js';
import { packPath } from '../../clusters/shared/disks/pack-path.js';
import { pack } from 'tar-stream';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { wallClock } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = process.platform === 'linux' ? await engineObstacle() : "the image is made of this machine's Node.js";
const { folder, file } = scratchFolder();
const IMAGE = `faultline-test/bare:${process.pid}`;

const faultline = (line: string) =>
  execa(process.execPath, [BIN, ...line.split(' ')], { cwd: folder, reject: false, all: true });

/** Imports an image with nothing but Node.js and its libraries. */
async function importBareImage(): Promise<void> {
  const { docker } = await connectEngine();
  const archive = pack();
  const imported = docker.importImage(Readable.from(archive), { repo: IMAGE }).then(text);
  await packPath(archive, process.execPath, 'usr/bin/node');
  const { stdout } = await execa('ldd', [process.execPath]);
  // The loader keeps its path. Without its cache, it finds the libraries only in the standard folders.
  for (const library of stdout.match(/\/\S+/g) ?? [])
    await packPath(archive, library, library.includes('/ld-') ? library.slice(1) : `usr/lib/${basename(library)}`);
  archive.finalize();
  await imported;
}

describe.skipIf(obstacle !== undefined)(
  `a user's system in an image with only Node.js${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  { timeout: 120_000 },
  () => {
    beforeAll(importBareImage, 120_000);
    afterAll(async () => {
      await (await connectEngine()).docker.getImage(IMAGE).remove();
    }, 60_000);

    it('runs as init wrote it, with clock faults that are seen and healed', async () => {
      await faultline('init adapter mydb');
      const { exitCode, all } = await faultline(
        `test --plugin mydb/adapter.mjs --system mydb --cluster docker --image ${IMAGE} ` +
          '--nemesis clock/bump-leader --time 3s --seed 1',
      );
      expect(exitCode, all).toBe(0);
      const { faults } = JSON.parse(readFileSync(join(folder, 'results/latest/results.json'), 'utf8')) as StoredResults;
      expect(faults[0]?.effect?.evidence).toMatch(/^n1: seen/);
      expect(faults[0]?.healed?.evidence).toMatch(/^n1: correct again/);
    });

    it('gets uploaded folders, and sees the time that faultline reports for it', async () => {
      await using made = await provisioned({ image: IMAGE, needs: ['clock'] });
      const [node] = made.cluster.nodes;
      if (node === undefined) throw new Error('no node');
      mkdirSync(join(folder, 'app'));
      const main = file(
        'app/main.cjs',
        "require('http').createServer((_, out) => out.end(`${Date.now()}`)).listen(7001)",
      );
      await expect(node.upload(main, '/opt/main.cjs')).rejects.toThrow('before its program starts');
      await expect(node.upload(`${main}x`, '.main')).rejects.toThrow(/^n1: cannot copy .*ENOENT/);
      await node.upload(join(folder, 'app'), `${node.dataDir}/.deep/app`);
      await node.start({ argv: ['node', '.deep/app/main.cjs'], logFile: 'node.log' });
      const { host, port } = node.endpoint('client');
      const programMs = async (): Promise<unknown> => (await fetch(`http://${host}:${port}`)).json();
      for (const offsetMs of [3_600_000, 0]) {
        await node.setClock({ offsetMs });
        await expect.poll(programMs).toBeCloseTo(wallClock().getTime() + offsetMs, -5);
        expect(await node.programWallMs?.()).toBeCloseTo(wallClock().getTime() + offsetMs, -5);
      }
    });

    it('is advised to upload a file that only the controller has', async () => {
      await using made = await provisioned({ image: IMAGE });
      const [node] = made.cluster.nodes;
      const path = file('local.mjs', '');
      await expect(node?.start({ argv: [path], logFile: 'node.log' })).rejects.toMatchObject({
        hint: expect.stringContaining('node.upload(from, to)') as unknown,
      });
      await node?.start({ argv: ['node', path], logFile: 'node.log' });
      await expect
        .poll(() => made.cluster.unexpectedExits()[0]?.tail, { timeout: 30_000 })
        .toContain(`${path} was not in the container`);
    });
  },
);
