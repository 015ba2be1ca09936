import { execFile, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { chmod, chown, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const exec = promisify(execFile);
const SSHD = '/usr/sbin/sshd';
const PROGRAM = fileURLToPath(new URL('../../../dist/bundle/ssh-host.js', import.meta.url));
const SYSTEM_PATH = '/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin';
/**
 * Accounts that exist only on the test hosts. One has no privileges, and the other has passwordless sudo for link
 * faults. They use non-POSIX login shells if those are installed.
 */
const USERS = [
  { name: 'fl-plain', id: 41_234, shells: ['/usr/bin/fish', '/bin/sh'] },
  { name: 'fl-admin', id: 41_235, shells: ['/usr/bin/tcsh', '/bin/sh'] },
] as const;
/** Makes the login shell print a banner without a final newline. */
const NOISE = 'printf "Welcome to {$HOSTNAME}"; printf "it is late" >&2\n';
const SUDOERS = '/etc/sudoers';
const HOST_SCRIPT = fileURLToPath(new URL('host.sh', import.meta.url));
let made = 0;

export type TestUser = 'root' | (typeof USERS)[number]['name'];

/** A one-line reason why test hosts cannot be created, or undefined if they can. */
export function hostsObstacle(): string | undefined {
  const works = (file: string, ...args: readonly string[]): boolean =>
    spawnSync(file, args, { env: { PATH: SYSTEM_PATH } }).status === 0;
  const missing = [
    ...(process.getuid?.() === 0 ? [] : ['root']),
    ...(works('ip', 'netns', 'list') ? [] : ['ip netns']),
    ...(works('nft', '--version') ? [] : ['nft']),
    ...(existsSync(SSHD) ? [] : ['sshd (Debian: openssh-server)']),
    ...(existsSync(SUDOERS) ? [] : ['sudo']),
    ...(works('ssh-keygen', '-?') || existsSync('/usr/bin/ssh-keygen') ? [] : ['ssh-keygen']),
    ...(existsSync(PROGRAM) ? [] : ['dist/bundle/ssh-host.js (npm run build)']),
  ];
  return missing.length === 0 ? undefined : `missing: ${missing.join(', ')}`;
}

/**
 * A network namespace with its own sshd. It shares files and processes with this machine, except that it has its own
 * accounts and a read-only /tmp.
 */
export interface TestHost {
  readonly address: string;
  readonly namespace: string;
  readonly sshd: ChildProcess;
}

/** Test hosts with separate addresses, keys and sshd, joined by a bridge in the namespace where the controller runs. */
export class TestHosts implements AsyncDisposable {
  readonly hosts: readonly TestHost[];
  /** Contains the user's key, `client`, and `known_hosts`. */
  readonly folder: string;
  readonly #hub: string;
  #agent: ChildProcess | undefined;

  private constructor(hosts: readonly TestHost[], folder: string, hub: string) {
    this.hosts = hosts;
    this.folder = folder;
    this.#hub = hub;
  }

  /** `without` lists programs to remove from the hosts. */
  static async start(size = 3, { without = [] }: { readonly without?: readonly string[] } = {}): Promise<TestHosts> {
    const prefix = `fls${process.pid}x${made++}`;
    const folder = await mkdtemp(join(tmpdir(), 'faultline-hosts-'));
    const hosts: TestHost[] = [];
    const network = new TestHosts(hosts, folder, `${prefix}hub`);
    try {
      await mkdir('/run/sshd', { recursive: true });
      await exec('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(folder, 'client')]);
      await chmod(folder, 0o711);
      await makeAccounts(folder);
      await ip('netns', 'add', `${prefix}hub`);
      await ip('-n', `${prefix}hub`, 'link', 'add', 'br0', 'type', 'bridge');
      await ip('-n', `${prefix}hub`, 'addr', 'add', '10.79.0.254/24', 'dev', 'br0');
      for (const device of ['lo', 'br0']) await ip('-n', `${prefix}hub`, 'link', 'set', device, 'up');
      for (let i = 0; i < size; i++) hosts.push(await startHost(prefix, i, folder, without));
      const known = await Promise.all(
        hosts.map(async ({ address }, i) => `${address} ${await readFile(join(folder, `host${i}.pub`), 'utf8')}`),
      );
      await writeFile(join(folder, 'known_hosts'), known.join(''));
      // Hash the names, as Debian's ssh does.
      await exec('ssh-keygen', ['-q', '-H', '-f', join(folder, 'known_hosts')]);
      for (const { address } of hosts) await network.#answers(address);
      return network;
    } catch (error) {
      await network[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The faultline options for these hosts, with the known_hosts file last. */
  options(user: TestUser = 'root'): readonly string[] {
    return [
      '--hosts',
      this.names(user).join(','),
      '--ssh-key',
      join(this.folder, 'client'),
      '--ssh-known-hosts',
      join(this.folder, 'known_hosts'),
    ];
  }

  names(user: TestUser = 'root'): readonly string[] {
    return this.hosts.map(({ address }) => `${user}@${address}`);
  }

  /** Starts an SSH agent with the key. Returns an environment that uses the agent and has no key files. */
  async agent(): Promise<Readonly<Record<string, string>>> {
    const socket = join(this.folder, 'agent');
    this.#agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
    const environment = { SSH_AUTH_SOCK: socket, HOME: join(this.folder, 'nobody') };
    await tries(
      'the ssh agent',
      () =>
        spawnSync('ssh-add', ['-q', join(this.folder, 'client')], { env: { ...process.env, ...environment } })
          .status === 0,
    );
    return environment;
  }

  /** The command line that runs a command where the hosts can be reached. */
  around(...argv: readonly string[]): readonly [string, ...string[]] {
    return ['ip', 'netns', 'exec', this.#hub, ...argv];
  }

  /** Breaks all SSH connections to a host. Its sshd still accepts new ones. */
  async breakConnections(host: TestHost): Promise<number> {
    const { stdout } = await exec('ip', ['netns', 'pids', host.namespace]);
    const sessions = stdout
      .split('\n')
      .map(Number)
      .filter(
        (pid) =>
          pid > 0 && pid !== host.sshd.pid && /^sshd: /.test(commandOf(pid)) && !/^sshd: \S*sshd/.test(commandOf(pid)),
      );
    for (const pid of sessions) tryKill(pid);
    return sessions.length;
  }

  /** What a run has left on the hosts: packet rules, folders and processes. */
  async leftovers(runId: string): Promise<readonly string[]> {
    const rules = await Promise.all(
      this.hosts.map(async ({ namespace }) => {
        const { stdout } = await exec(
          'ip',
          ['netns', 'exec', namespace, 'sh', '-c', 'nft list tables; iptables -S INPUT; tc qdisc show'],
          { env: { PATH: SYSTEM_PATH } },
        );
        return stdout
          .split('\n')
          .filter((line) => /faultline|netem/i.test(line))
          .map((line) => `${namespace}: ${line}`);
      }),
    );
    const folders = readdirSync('/var/tmp')
      .filter((name) => name.startsWith('faultline-') && name.includes(runId))
      .map((name) => `/var/tmp/${name}`);
    return [...rules.flat(), ...folders, ...processesOf(runId)];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent?.kill();
    for (const namespace of [...this.hosts.map((host) => host.namespace), this.#hub]) {
      const { stdout } = await exec('ip', ['netns', 'pids', namespace]).catch(() => ({ stdout: '' }));
      for (const pid of stdout.split('\n').filter((line) => line !== '')) tryKill(Number(pid));
      await ip('netns', 'del', namespace).catch(() => undefined);
    }
    await rm(this.folder, { recursive: true, force: true });
  }

  async #answers(address: string): Promise<void> {
    const [file, ...args] = this.around('bash', '-c', `exec 3<>/dev/tcp/${address}/22`);
    await tries(`the sshd at ${address}`, () => spawnSync(file, args, { stdio: 'ignore' }).status === 0);
  }
}

async function tries(what: string, works: () => boolean): Promise<void> {
  for (let left = 200; left > 0; left--) {
    if (works()) return;
    await sleep(50);
  }
  throw new Error(`${what} does not answer`);
}

/** Writes the hosts' passwd and sudoers files and creates the home folders. */
async function makeAccounts(folder: string): Promise<void> {
  const home = (name: string): string => join(folder, `home-${name}`);
  await mkdir(home('root'), { mode: 0o700 });
  await writeFile(join(home('root'), '.bashrc'), NOISE);
  for (const { name, id } of USERS) {
    await mkdir(home(name));
    await chown(home(name), id, id);
  }
  const others = (await readFile('/etc/passwd', 'utf8'))
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('root:'));
  const accounts = USERS.map(
    ({ name, id, shells }) => `${name}:*:${id}:${id}::${home(name)}:${shells.find((shell) => existsSync(shell)) ?? ''}`,
  );
  await writeFile(
    join(folder, 'passwd'),
    [`root:*:0:0::${home('root')}:/bin/bash`, ...others, ...accounts, ''].join('\n'),
  );
  const commands = [...['nft', 'iptables', 'ip6tables', 'tc'].map((tool) => `/usr/sbin/${tool}`), process.execPath];
  await writeFile(
    join(folder, 'sudoers'),
    `${await readFile(SUDOERS, 'utf8')}\nfl-admin ALL=(root) NOPASSWD: ${commands.join(', ')}\n`,
    { mode: 0o440 },
  );
}

async function startHost(prefix: string, i: number, folder: string, without: readonly string[]): Promise<TestHost> {
  const [namespace, address] = [`${prefix}h${i}`, `10.79.0.${i + 1}`];
  await ip('netns', 'add', namespace);
  await ip('-n', namespace, 'link', 'add', 'ens3', 'type', 'veth', 'peer', 'name', `p${i}`, 'netns', `${prefix}hub`);
  await ip('-n', namespace, 'addr', 'add', `${address}/24`, 'dev', 'ens3');
  for (const device of ['lo', 'ens3']) await ip('-n', namespace, 'link', 'set', device, 'up');
  await ip('-n', `${prefix}hub`, 'link', 'set', `p${i}`, 'master', 'br0', 'up');
  await exec('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(folder, `host${i}`)]);
  const path = `${dirname(process.execPath)}:${SYSTEM_PATH}`;
  const config = [
    'Port 22',
    `ListenAddress ${address}`,
    `HostKey ${join(folder, `host${i}`)}`,
    `AuthorizedKeysFile ${join(folder, 'client.pub')}`,
    'StrictModes no',
    'UsePAM no',
    'PidFile none',
    'PermitRootLogin yes',
    'PasswordAuthentication no',
    `SetEnv PATH=${path}`,
    '',
  ];
  await writeFile(join(folder, `sshd${i}`), config.join('\n'));
  await mkdir(join(folder, `layer${i}`));
  const sshd = spawn(
    'ip',
    [
      'netns',
      'exec',
      namespace,
      'sh',
      HOST_SCRIPT,
      SSHD,
      SUDOERS,
      folder,
      join(folder, `layer${i}`),
      join(folder, `sshd${i}`),
      ...without,
    ],
    { stdio: 'ignore', env: { PATH: path } },
  );
  return { address, namespace, sshd };
}

function processesOf(runId: string): readonly string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const [environment, command] = [
          readFileSync(`/proc/${pid}/environ`, 'latin1'),
          readFileSync(`/proc/${pid}/cmdline`, 'latin1').replaceAll('\0', ' '),
        ];
        return environment.includes(`FAULTLINE_RUN=${runId}`) || command.includes(runId)
          ? [`process ${pid}: ${command}`]
          : [];
      } catch {
        return [];
      }
    });
}

function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'latin1').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}

async function ip(...args: readonly string[]): Promise<void> {
  await exec('ip', [...args], { env: { PATH: SYSTEM_PATH } });
}

function tryKill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has already exited.
  }
}
