import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ServerError } from '../failure.js';
import { initDataFolder, openDataFolder } from './data-folder.js';
import { lock } from './lock.js';
import { nodeFiles } from './node-files.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-data-'));
afterAll(() => rmSync(folder, { recursive: true }));
const tools = { files: nodeFiles, lock };
let folders = 0;
const freshPath = (): string => join(folder, `f${folders++}`);

describe('the data folder', () => {
  const open = (path: string, cluster = 'c', node = 1): ReturnType<typeof openDataFolder> =>
    openDataFolder(tools, path, cluster, node);

  const init = (): string => {
    const path = freshPath();
    initDataFolder(tools, path, 'c', 1);
    return path;
  };

  it("counts a node's incarnations", () => {
    const path = init();
    for (let life = 1; life <= 3; life++) {
      const data = open(path);
      expect(data.identity.incarnation).toBe(life);
      data.release();
    }
  });

  it.each([
    ['another node', 'c', 2],
    ['another cluster', 'd', 1],
  ])('refuses %s', (_, cluster, node) => {
    const path = init();
    expect(() => open(path, cluster, node)).toThrow(/belongs to node 1 of cluster c/);
  });

  it('refuses to start without the log it had', () => {
    const path = init();
    rmSync(join(path, 'log-000000.wal'));
    expect(() => open(path)).toThrow(/has lost its log/);
    expect(() => open(path)).toThrow(ServerError);
  });

  it('refuses to start without an identity, and leaves the folder as it is', () => {
    const path = freshPath();
    expect(() => open(path)).toThrow(/has lost its disk or was never initialized.*paxos-server init/s);
    expect(existsSync(path)).toBe(false);
    const lost = init();
    rmSync(join(lost, 'identity.json'));
    expect(() => open(lost)).toThrow(/has lost its disk/);
    writeFileSync(join(lost, 'log-000000.wal'), 'something');
    expect(() => open(lost)).toThrow(/has a log but no identity.json/);
    expect(() => initDataFolder(tools, lost, 'c', 1)).toThrow(/has a log but no identity.json/);
  });

  it('is initialized only once, even after an interrupted attempt', () => {
    const path = init();
    expect(() => initDataFolder(tools, path, 'c', 1)).toThrow(/is already initialized/);
    rmSync(join(path, 'identity.json'));
    initDataFolder(tools, path, 'c', 1);
    expect(open(path).identity.incarnation).toBe(1);
  });

  it('rejects an identity file with any flipped bit', () => {
    const path = init();
    const text = readFileSync(join(path, 'identity.json'));
    for (let bit = 0; bit < text.length * 8; bit++) {
      writeFileSync(
        join(path, 'identity.json'),
        text.map((byte, i) => (i === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)),
      );
      expect(() => open(path)).toThrow(/is damaged or was written by another version/);
    }
  });
});
