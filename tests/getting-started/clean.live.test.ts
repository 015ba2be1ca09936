import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { shellWord } from '../../runner/shared/text.js';
import { BIN, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const plugin = file(
  'clusters.mjs',
  `import { defineCluster } from '${new URL('../../dist/src/index.js', import.meta.url).href}';
  const left = [
    { runId: 'mine', kind: 'process', folder: process.cwd() },
    { runId: 'theirs', kind: 'process', folder: '/home/ann' },
  ];
  const cluster = (name, more) => defineCluster({
    name,
    description: name,
    examine: async () => ({ provider: name, facts: [], capabilities: new Map() }),
    provision: async () => {},
    clean: async ({ dryRun, runId }) => left
      .filter((each) => (runId ?? each.runId) === each.runId)
      .map((each) => (dryRun ? 'would kill ' : 'ended ') + each.runId),
    ...more,
  });
  export default [
    cluster('listing', { leftovers: async () => left }),
    cluster('plain'),
    cluster('hanging', { leftovers: () => new Promise(() => {}) }),
    cluster('broken', {
      leftovers: () => { throw new Error('no access'); },
      clean: async ({ onUnchecked }) => (onUnchecked('no access', 'Log in.'), []),
    }),
  ];`,
);
const on = (command: string, clusters: string): string[] => [command, '--plugin', plugin, '--cluster', clusters];

describe.skipIf(spawnSync('script', ['--version']).status !== 0)('clean at a terminal', () => {
  it.each([
    { cluster: 'listing', answer: 'y\n', ended: ['mine', 'theirs'] },
    { cluster: 'listing', answer: '\n', ended: ['mine'] },
    { cluster: 'plain,listing', answer: '\u0004', ended: ['mine'] },
    { cluster: 'listing', flags: ['--yes'], ended: ['mine', 'theirs'] },
    { cluster: 'listing', CI: 'true', ended: ['mine', 'theirs'] },
  ])('removes only what was agreed to: %j', async ({ cluster, answer, flags = [], CI = '', ended }) => {
    const command = [process.execPath, BIN, ...on('clean', cluster), ...flags].map(shellWord).join(' ');
    const terminal = execa('script', ['-qec', command, '/dev/null'], { env: { CI } });
    terminal.stdin.write(answer ?? '');
    const { stdout } = await terminal;
    expect(stdout.match(/(?<=ended )\w+/g)).toEqual(ended);
    expect(stdout.includes('/home/ann: run theirs, 1 process\r\nRemove them? [y/N]')).toBe(answer !== undefined);
  });
});

it('clean does not ask a script, and goes on after a cluster that it cannot check', async () => {
  expect(await run(on('clean', 'broken,listing'))).toEqual({
    code: 255,
    out: 'ended mine\nended theirs\n',
    err: 'faultline: no access\n  Log in.\n',
  });
});

it('doctor mentions leftovers, and ignores a search that hangs or fails', async () => {
  expect(await run(on('doctor', 'hanging,broken,listing'))).toMatchObject({
    code: 0,
    err: '2 killed runs left 2 processes: faultline clean --cluster listing\n',
  });
});

/** Root may use any socket, so it runs the commands as nobody, who must be able to read the checkout. */
const isRoot = process.getuid?.() === 0;
const user = isRoot ? { uid: 65_534, gid: 65_534 } : {};
const canRun = spawnSync(process.execPath, [BIN, '--version'], user).status === 0;

describe.skipIf(!canRun)("a user without rights on the engine's socket", () => {
  const CAUSE = /EACCES: this user may not use the socket.*usermod -aG docker/;
  const socket = join(folder, 'docker.sock');
  const server = createServer();
  beforeAll(async () => {
    await once(server.listen(socket), 'listening');
    chmodSync(socket, 0);
    chmodSync(folder, 0o755);
  });
  afterAll(() => void server.close());

  async function faultline(command: string, DOCKER_HOST: string): Promise<readonly [number | undefined, string]> {
    const options = { ...user, cwd: folder, env: { DOCKER_HOST }, reject: false, all: true } as const;
    const { exitCode, all } = await execa(process.execPath, [BIN, ...command.split(' ')], options);
    expect(all).not.toContain('Nothing was left');
    return [exitCode, all.replace(/\s+/g, ' ')];
  }

  it.each(['test --cluster docker', 'doctor --cluster docker', 'image list', 'clean --cluster docker'])(
    'gets the cause from %s',
    async (command) => {
      const [code, text] = await faultline(command, `unix://${socket}`);
      expect([code, text]).toEqual([255, expect.stringMatching(CAUSE)]);
      if (command.startsWith('doctor')) expect(text).toMatch(/^Not ready.*- engine: /);
    },
  );

  const mode = statSync('/var/run/docker.sock', { throwIfNoEntry: false })?.mode;
  it.runIf(isRoot && mode !== undefined && (mode & 0o002) === 0).each([
    ['clean --run none', 0],
    ['clean --run none --cluster docker', 255],
  ])('gets it from %s at the default socket, with exit code %i', async (command, code) => {
    expect(await faultline(command, '')).toEqual([code, expect.stringMatching(CAUSE)]);
  });
});
