import { delimiter } from 'node:path';
import { spawnSync, stretched, type Launch, type Namespaces, type Support } from '../../../src/internal.js';
import { readOrEmpty } from '../../shared/fallback.js';
import { formatName, selfName } from '../../shared/programs/ledger.js';

const TRIAL_MS = 30_000;

/** Does everything once that provisioning needs the kernel's permission for. */
const TRIAL = `set -e
ip link add trial0 type bridge
ip link add trial1 type veth peer name trial2
mount -t tmpfs tmpfs /dev/shm
nsenter --target $$ --net unshare --net --uts hostname trial`;

const PACKAGES: Readonly<Record<string, string>> = { ip: 'iproute2', hostname: 'hostname', mount: 'mount' };

let support: Support | undefined;

/** The namespaces around one run, which contain its controller and its nodes. */
export const namespaces: Namespaces = { enclose, support: () => (support ??= tryNamespaces()) };

function enclose(argv: Launch['argv']): Launch {
  // The user keeps their ID, so files have the right owner and databases that refuse to run as root still start.
  const user = process.getuid?.() === 0 ? [] : ['--user', '--map-current-user', '--keep-caps'];
  const kinds = ['--net', '--mount', '--uts', '--ipc', '--pid', '--mount-proc'];
  // Without `exit`, the shell would replace itself with the command. As process 1, it must stay to reap orphans.
  const init = ['sh', '-c', '"$@"; exit $?', 'sh'];
  // Debian leaves the network tools out of an ordinary user's PATH.
  const folders = new Set([...(process.env['PATH'] ?? '/usr/bin:/bin').split(delimiter), '/usr/sbin', '/sbin']);
  return {
    argv: ['setpriv', '--pdeathsig=KILL', 'unshare', ...user, ...kinds, '--fork', '--kill-child', ...init, ...argv],
    env: { FAULTLINE_INSIDE: formatName(selfName()), PATH: [...folders].join(delimiter) },
  };
}

function tryNamespaces(): Support {
  if (process.platform !== 'linux')
    return { ok: false, why: 'network namespaces exist only on Linux', remedy: 'Use --cluster docker.' };
  const { argv, env } = enclose(['sh', '-c', TRIAL]);
  const { status, stderr, error } = spawnSync(argv[0], argv.slice(1), {
    env: { ...process.env, ...env, LC_ALL: 'C' },
    encoding: 'utf8',
    timeout: stretched(TRIAL_MS),
    killSignal: 'SIGKILL',
  });
  return status === 0 ? { ok: true, by: 'network namespaces' } : explainRefusal(error?.message ?? stderr, readOrEmpty);
}

/** Finds the cause of a failed trial in its error output and in the machine's settings. */
export function explainRefusal(output: string, read: (path: string) => string): Support {
  const refusal = (why: string, remedy: string): Support => ({ ok: false, why, remedy });
  const missing = /(\w+)(?:: (?:command )?not found| ENOENT)|failed to execute (\w+)/.exec(output);
  if (missing !== null) {
    const program = missing[1] ?? missing[2] ?? '';
    return refusal(`${program} is not installed`, `Install the package ${PACKAGES[program] ?? 'util-linux'}.`);
  }
  if (output.includes('unrecognized option'))
    return refusal('util-linux is missing or too old', 'Install util-linux 2.36 or newer.');
  const sudo = (setting: string): string => `Run with sudo, or: sudo sysctl -w ${setting}`;
  if (output.includes('No space left'))
    return refusal('the limit on user namespaces is reached', sudo('user.max_user_namespaces=10000'));
  if (/not permitted|permission denied/i.test(output)) {
    // A container sees its host's AppArmor setting, but changing that would not lift the container's own restrictions.
    if (/^Seccomp:\s*2/m.test(read('/proc/self/status')))
      return refusal(
        'this container may not create namespaces',
        'Start it with --privileged, or use --cluster docker.',
      );
    if (read('/proc/sys/kernel/apparmor_restrict_unprivileged_userns').trim() === '1')
      return refusal(
        'AppArmor forbids user namespaces, as on Ubuntu 24.04',
        sudo('kernel.apparmor_restrict_unprivileged_userns=0'),
      );
    if (read('/proc/sys/kernel/unprivileged_userns_clone').trim() === '0')
      return refusal('user namespaces are turned off', sudo('kernel.unprivileged_userns_clone=1'));
  }
  const [line] = output.trim().split('\n');
  return refusal(`namespaces cannot be created: ${line}`, 'Run with sudo, or use --cluster docker.');
}
