import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { HostAccess } from '../../../src/internal.js';
import { parseAddress } from './address.js';
import { credentialsOf } from './connect.js';
import { Host } from './host.js';

const SSHD = '/usr/sbin/sshd';
const isPossible = process.getuid?.() === 0 && [SSHD, '/usr/bin/ssh-agent'].every((file) => existsSync(file));
const PATIENCE = { timeout: 30_000 };

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

describe.skipIf(!isPossible)('logging in (needs root, sshd and ssh-agent)', { timeout: 120_000 }, () => {
  let folder = '';
  let agent: ChildProcess | undefined;
  const at = (...names: string[]): string => join(folder, ...names);
  const keygen = (...args: string[]): unknown => execFileSync('ssh-keygen', ['-q', ...args]);

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'fl-'));
    mkdirSync('/run/sshd', { recursive: true });
    const keys = [...Array.from({ length: 8 }, (_, i) => `wrong${i}`), 'right'];
    for (const name of ['host', 'outside', ...keys]) keygen('-t', 'ed25519', '-N', '', '-f', at(name));
    keygen('-t', 'ecdsa', '-N', '', '-f', at('host-ecdsa'));
    copyFileSync(at('right'), at('locked'));
    keygen('-p', '-a', '1', '-P', '', '-N', 'a passphrase', '-f', at('locked'));
    // Only the less preferred host key is known, and without a port.
    writeFileSync(at('known_hosts'), `127.0.0.1 ${readFileSync(at('host-ecdsa.pub'), 'utf8')}`);
    const settings = [
      `HostKey ${at('host')}`,
      `HostKey ${at('host-ecdsa')}`,
      `AuthorizedKeysFile ${at('right.pub')} ${at('outside.pub')}`,
    ];
    writeFileSync(at('sshd_config'), [...settings, 'StrictModes no', 'UsePAM no', ''].join('\n'));
    agent = spawn('ssh-agent', ['-D', '-a', at('agent')], { stdio: 'ignore' });
    const env = { ...process.env, SSH_AUTH_SOCK: at('agent') };
    await vi.waitFor(
      () => execFileSync('ssh-add', ['-q', ...keys.map((key) => at(key))], { env, stdio: 'ignore' }),
      PATIENCE,
    );
  }, 60_000);

  afterAll(() => {
    agent?.kill();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Starts an sshd for each connection, but turns away the first `drops`, as a busy sshd does. */
  async function server(drops = 0): Promise<{ host: string; sockets: Socket[] }> {
    const sockets: Socket[] = [];
    const listener = createServer((socket) => {
      socket.on('error', () => undefined);
      if (sockets.push(socket) <= drops) return void socket.resume().end('Not allowed at this time\r\n');
      const sshd = spawn(SSHD, ['-i', '-e', '-f', at('sshd_config')], { stdio: ['pipe', 'pipe', 'ignore'] });
      socket.pipe(sshd.stdin.on('error', () => undefined));
      sshd.stdout.pipe(socket).on('close', () => sshd.stdin.destroy());
    });
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
      listener.close();
    });
    return { host: `root@127.0.0.1:${await listening(listener)}`, sockets };
  }

  /** `files` maps names in ~/.ssh to their text. */
  async function hostsOf(names: string[], access: Partial<HostAccess>, files = {}, socket = 'agent'): Promise<Host[]> {
    const HOME = mkdtempSync(at('home-'));
    mkdirSync(join(HOME, '.ssh'));
    for (const [name, text] of Object.entries<string>(files)) writeFileSync(join(HOME, '.ssh', name), text);
    const addresses = names.map(parseAddress);
    const environment = { HOME, SSH_AUTH_SOCK: at(socket) };
    const credentials = await credentialsOf({ knownHosts: at('known_hosts'), ...access }, addresses, environment);
    const hosts = addresses.map((address) => new Host(address, credentials));
    onTestFinished(async () => void (await Promise.all(hosts.map((host) => host[Symbol.asyncDispose]()))));
    return hosts;
  }

  const logIn = (hosts: readonly Host[]): Promise<unknown> => Promise.all(hosts.map((host) => host.client()));
  const text = (name: string): string => readFileSync(at(name), 'utf8');

  it("offers the agent's ninth key first if a file or the configuration names it", async () => {
    const { host } = await server();
    const config = 'Host 127.*\n  IdentityFile ~/.ssh/%r.pub\n';
    await logIn(await hostsOf([host], {}, { id_ed25519: text('locked') }));
    await logIn(await hostsOf([host], {}, { config, 'root.pub': text('right.pub') }));
    await logIn(await hostsOf([host], { key: at('locked') }));
    await logIn(await hostsOf([host], { key: at('right.pub') }));
    await expect(logIn(await hostsOf([host], {}))).rejects.toThrow(/too many wrong keys; there are 9 to try/);
  });

  it('offers files first with IdentitiesOnly, and does without an agent that is gone', async () => {
    const { host } = await server();
    const config = `IdentitiesOnly yes\nIdentityFile ${at('outside')}\n`;
    await logIn(await hostsOf([host], {}, { config }));
    await logIn(await hostsOf([host], {}, { id_rsa: text('right') }, 'gone'));
    await expect(hostsOf([host], { key: at('locked') }, {}, 'gone')).rejects.toThrow(/locked cannot be used/);
  });

  it('tries again if it is turned away, and reaches twelve nodes over one connection to the jump host', async () => {
    const [gate, node] = [await server(2), await server(1)];
    const hosts = await hostsOf(Array<string>(12).fill(node.host), { key: at('right'), jump: gate.host });
    await logIn(hosts);
    expect([gate.sockets.length, node.sockets.length]).toEqual([2 + 1, 1 + 12]);

    const closed = hosts.map(async (host) => {
      const client = await host.client();
      return { over: new Promise<void>((resolve) => client.once('close', () => resolve())) };
    });
    const ends = await Promise.all(closed);
    gate.sockets.at(-1)?.destroy();
    await Promise.all(ends.map(({ over }) => over));
    await logIn(hosts.slice(0, 2));
    await hosts[0]?.[Symbol.asyncDispose]();
    expect((await hosts[1]?.run(['echo', 'still here']))?.stdout).toContain('still here');
    await hosts[1]?.[Symbol.asyncDispose]();
    await vi.waitFor(
      () => expect(gate.sockets.map(({ destroyed }) => destroyed)).toEqual([true, true, true, true]),
      PATIENCE,
    );
  });
});
