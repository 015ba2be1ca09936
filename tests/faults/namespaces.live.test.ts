import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { readHistory } from '../../runner/formats/read-history.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { isAlive } from '../../clusters/shared/programs/ledger.js';
import { commandOf, listProcesses, type ProcessInfo } from '../../clusters/shared/programs/process-table.js';
import { BIN, faultline, scratchFolder } from '../support/command.js';

const NOBODY = 65534;
const ROOT = resolve(import.meta.dirname, '../..');
const IS_ROOT = process.getuid?.() === 0;
const { folder, file } = scratchFolder();
chmodSync(folder, 0o755);

beforeEach(({ skip }) => {
  const support = namespaces.support();
  if (!support.ok) skip(support.why);
});

/** Creates a working directory that belongs to an ordinary user. */
function home(name: string): string {
  const path = join(folder, name);
  mkdirSync(path);
  if (IS_ROOT) chownSync(path, NOBODY, NOBODY);
  return path;
}

/**
 * Starts the command as an ordinary user. Under root, private mounts make the project and Node.js readable for that
 * user, and `prepare` can add more.
 */
function asUser(cwd: string, line: string, prepare = 'true') {
  const options = { cwd, reject: false, all: true } as const;
  if (!IS_ROOT) return execa(process.execPath, [BIN, ...line.split(' ')], options);
  const script = `mkdir -p project; touch node; mount --bind "$0" project && mount --bind "$1" node && ${prepare} &&
    exec setpriv --reuid=${NOBODY} --regid=${NOBODY} --clear-groups ./node project/bin/faultline.js ${line}`;
  const env = { PATH: '/usr/bin:/bin', HOME: cwd };
  return execa('unshare', ['--mount', 'sh', '-c', script, ROOT, process.execPath], {
    ...options,
    env,
    extendEnv: false,
  });
}

function familyOf(pid: number | undefined, all = listProcesses()): readonly ProcessInfo[] {
  return all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...familyOf(child.pid, all)]);
}

describe.concurrent('an ordinary user', { timeout: 120_000 }, () => {
  it('gets packets by default, with packet faults', async ({ skip }) => {
    const missing = ['/usr/sbin/nft', '/usr/sbin/iptables', '/usr/bin/python3'].find((path) => !existsSync(path));
    skip(missing !== undefined, `${missing} is not installed`);
    const cwd = home('default');
    const command = asUser(cwd, 'test --nodes 3 --seed 1 --time 8s --nemesis partition/one-node,packet');
    const { exitCode, all } = await command;
    expect(exitCode, all).toBe(0);
    expect(all).not.toMatch(/TCP relays|loss are off/);
    const run = RunFolder.open(join(cwd, 'results/latest'));
    expect(run.run()).toMatchObject({ links: 'packets', controllerPid: command.pid });
    expect(run.plan().command).toContain('--links packets');
    expect(statSync(run.path('nodes/n1/log')).uid).toBe(statSync(cwd).uid);
  });

  it('gets partitions without nftables, and is told what is missing', { tags: 'long' }, async ({ skip }) => {
    skip(!IS_ROOT, 'hiding /usr/sbin needs root');
    const line = 'test --nodes 3 --seed 1 --time 8s --nemesis partition/one-node';
    const { exitCode, all } = await asUser(home('plain'), line, 'mount -t tmpfs tmpfs /usr/sbin');
    expect(exitCode, all).toBe(0);
    expect(all).toMatch(/Packet .* off, because .*tables is not installed/);
  });

  it.for([
    ['unshare', /^unshare .*controller\.js$/],
    ['the controller', /^\S*node \S*cached\.js \S*controller\.js$/],
    ['the command', undefined],
  ] as const)('is left with a history and no process after SIGKILL of %s', async ([name, pattern]) => {
    const cwd = home(name.replace(' ', '-'));
    const command = asUser(cwd, 'test --nodes 1 --time 100s --nemesis none');
    const history = join(cwd, 'results/latest/history.ndjson');
    await vi.waitFor(() => expect(readFileSync(history, 'utf8')).toContain('"ok"'), 60_000);
    const family = familyOf(command.pid);
    expect(family.map(({ pid }) => commandOf(pid)).join()).toContain('server/main.js');
    const victim = pattern === undefined ? command : family.find(({ pid }) => pattern.test(commandOf(pid)));
    process.kill(victim?.pid ?? NaN, 'SIGKILL');
    const { exitCode, all } = await command;
    await vi.waitFor(() => expect(family.filter(isAlive)).toEqual([]), 20_000);
    expect((await readHistory(history)).ops.some(({ type }) => type === 'ok')).toBe(true);
    if (pattern !== undefined) expect([exitCode, all]).toEqual([255, expect.stringContaining('ended unexpectedly')]);
  });
});

it('falls back to relays with the reason where the kernel refuses namespaces', { timeout: 60_000 }, async () => {
  // The limit applies only within this user namespace.
  const limited = ['--map-root-user', 'sh', '-c', 'echo 0 > /proc/sys/user/max_net_namespaces && exec "$@"', 'sh'];
  const start = (line: string) =>
    execa('unshare', [...limited, process.execPath, BIN, ...line.split(' ')], {
      cwd: folder,
      reject: false,
      all: true,
    });
  const [test, doctor, refused] = await Promise.all([
    start('test --nodes 1 --time 2s --nemesis none'),
    start('doctor --cluster local'),
    start('test --system rabbitmq'),
  ]);
  const why = 'the limit on user namespaces is reached';
  expect(test.all).toContain(`TCP relays, because ${why}.`);
  expect(RunFolder.open(join(folder, 'results/latest')).run()).toMatchObject({ links: 'relays', linksNote: why });
  expect(doctor.all).toMatch(new RegExp(`links: relays.*${why}`));
  expect(refused.all).toContain(`rabbitmq needs an address for each node, but ${why}`);
  expect([test.exitCode, doctor.exitCode, refused.exitCode]).toEqual([0, 0, 254]);
});

it.concurrent.for([
  ['an error in start', `throw new Error('no license')`, 254, /start: no license.*mjs:\d+/],
  ['an unhandled error', `setTimeout(() => { throw new Error('late'); }); return ['sleep', '60']`, 255, /error: late/],
] as const)('reports %s of an adapter from inside', async ([, start, code, message]) => {
  const plugin = file(
    `${code}.mjs`,
    `import { defineSystem } from 'faultline';
    export default defineSystem({ name: 'db', links: 'packets', nodes: 1, workloads: ['register'], start() { ${start} },
      client: { connect() {}, operations: { read() {}, write() {}, cas() {} } } });`,
  );
  const { exitCode, stderr } = await faultline(
    'test',
    '--plugin',
    plugin,
    '--system=db',
    '--results',
    `${plugin}.runs`,
  );
  expect([exitCode, stderr]).toEqual([code, expect.stringMatching(message)]);
});

it('gives the results of a command under sudo to the user', async ({ skip }) => {
  skip(!IS_ROOT, 'needs root');
  const [cwd, env] = [home('sudo'), { SUDO_UID: `${NOBODY}`, SUDO_GID: `${NOBODY}` }];
  mkdirSync(join(cwd, 'results/unrelated'), { recursive: true });
  await execa(process.execPath, [BIN, ...'test --cluster sim --seed 1 --time 2s --nemesis none'.split(' ')], {
    cwd,
    env,
  });
  const owners = ['', 'index.ndjson', 'latest/report.html', 'unrelated'].map(
    (name) => statSync(join(cwd, 'results', name)).uid,
  );
  expect(owners).toEqual([NOBODY, NOBODY, NOBODY, 0]);
});
