// @module-tag long
import { execa, execaSync } from 'execa';
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connectEngine } from '../../clusters/docker/engine/connect.js';
import { engineObstacle } from '../../clusters/docker/testing/engine.js';

/** The command as a user runs it, with an engine behind a real sshd on loopback. */
const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const SSHD = '/usr/sbin/sshd';
const folder = mkdtempSync(join(tmpdir(), 'faultline-ssh-'));

async function obstacleOf(): Promise<string | undefined> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'not root on Linux';
  if (!existsSync(SSHD)) return 'there is no sshd (Debian: openssh-server)';
  if (!existsSync('/var/run/docker.sock')) return 'there is no engine behind /var/run/docker.sock';
  return engineObstacle();
}

const obstacle = await obstacleOf();
if (obstacle !== undefined)
  process.stderr.write(
    `tests/compose/docker-ssh.live.test.ts: what needs an engine behind ssh is skipped: ${obstacle}\n`,
  );

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { readonly port: number };
  await new Promise((resolve) => server.close(resolve));
  return port;
}

describe.skipIf(obstacle !== undefined)(
  `an engine behind ssh${obstacle === undefined ? '' : ` (skipped: ${obstacle})`}`,
  { timeout: 120_000 },
  () => {
    let sshd: ChildProcess;
    let path = '';
    /** Longer than the temporary folder of macOS, and with characters that ssh interprets. */
    const awkward = join(folder, '100% of my files'.padEnd(60, 'x'));

    beforeAll(async () => {
      const port = await freePort();
      for (const name of ['host', 'client'])
        execaSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(folder, name)]);
      writeFileSync(join(folder, 'known'), `[127.0.0.1]:${port} ${readFileSync(join(folder, 'host.pub'), 'utf8')}`);
      writeFileSync(
        join(folder, 'sshd_config'),
        [
          `Port ${port}`,
          'ListenAddress 127.0.0.1',
          `HostKey ${join(folder, 'host')}`,
          `AuthorizedKeysFile ${join(folder, 'client.pub')}`,
          'StrictModes no',
          'PidFile none',
          'PermitRootLogin yes',
          '',
        ].join('\n'),
      );
      // An alias that only the configuration of ssh knows: no name service resolves it.
      writeFileSync(
        join(folder, 'ssh_config'),
        [
          'Host engine-of-tests',
          '  HostName 127.0.0.1',
          `  Port ${port}`,
          `  IdentityFile ${join(folder, 'client')}`,
          `  UserKnownHostsFile ${join(folder, 'known')}`,
          '',
        ].join('\n'),
      );
      writeFileSync(join(folder, 'ssh'), `#!/bin/sh\nexec /usr/bin/ssh -F ${join(folder, 'ssh_config')} "$@"\n`, {
        mode: 0o755,
      });
      path = `${folder}:${process.env['PATH'] ?? ''}`;
      execaSync('mkdir', ['-p', '/run/sshd', awkward]);
      sshd = spawn(SSHD, ['-D', '-e', '-f', join(folder, 'sshd_config')], { stdio: 'ignore' });
      for (let i = 0; ; i++) {
        const { exitCode } = await execa('ssh', ['-o', 'BatchMode=yes', 'engine-of-tests', 'true'], {
          env: { PATH: path },
          reject: false,
          stdin: 'ignore',
        });
        if (exitCode === 0) return;
        if (i > 50) throw new Error('sshd takes no connections');
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    });

    afterAll(() => {
      sshd.kill();
      rmSync(folder, { recursive: true, force: true });
    });

    const faultline = (...argv: readonly string[]) =>
      execa(process.execPath, [BIN, ...argv], {
        reject: false,
        timeout: 100_000,
        killSignal: 'SIGKILL',
        stdin: 'ignore',
        env: { PATH: path, TMPDIR: awkward, DOCKER_HOST: 'ssh://root@engine-of-tests/var/run/docker.sock' },
      });

    it('reaches the nodes through an ssh alias, and leaves nothing behind', async () => {
      const { stderr } = await faultline(
        'test',
        '--cluster',
        'docker',
        '--nodes',
        '3',
        '--nemesis',
        'partition,kill',
        '--time',
        '6s',
        '--seed',
        '5',
        '--results',
        join(folder, 'results'),
        '--name',
        'ssh',
      );
      const read = <T>(name: string): T =>
        JSON.parse(readFileSync(join(folder, 'results', 'ssh', 'latest', name), 'utf8')) as T;
      // On a busy machine six seconds may be too few for operations under faults, which is not what is tested here.
      const { checkers, faults } = read<{
        readonly checkers: readonly { readonly name: string; readonly valid: unknown }[];
        readonly faults: readonly { readonly nemesis: string; readonly effect?: { readonly observed: boolean } }[];
      }>('results.json');
      expect(Object.fromEntries(checkers.map(({ name, valid }) => [name, valid])), stderr).toMatchObject({
        linearizable: true,
        liveness: true,
      });
      expect(
        faults.some(({ nemesis, effect }) => nemesis === 'partition' && effect?.observed === true),
        stderr,
      ).toBe(true);
      const { id } = read<{ readonly id: string }>('run.json');
      const { stdout } = await faultline('clean', '--dry-run');
      // A run that is not VALID keeps its nodes' files on purpose.
      expect(stdout.replace(/.*the nodes' files.*/g, '')).not.toContain(id);
    });

    it('answers more requests at once than sshd lets log in', async () => {
      vi.stubEnv('PATH', path);
      onTestFinished(() => void vi.unstubAllEnvs());
      const { docker } = await connectEngine({ DOCKER_HOST: 'ssh://root@engine-of-tests/var/run/docker.sock' });
      const answers = await Promise.all(Array.from({ length: 80 }, () => docker.ping()));
      expect(new Set(answers.map(String))).toEqual(new Set(['OK']));
    });

    it('is examined by doctor, and an unknown host key is an error', async () => {
      expect((await faultline('doctor', '--cluster', 'docker', '--verbose')).stdout).toContain(
        'ssh://root@engine-of-tests',
      );
      writeFileSync(join(folder, 'known'), '');
      const { exitCode, stdout } = await faultline('doctor', '--cluster', 'docker');
      expect([exitCode, stdout]).toEqual([255, expect.stringMatching(/Host\s+key\s+verification\s+failed/)]);
    });
  },
);
