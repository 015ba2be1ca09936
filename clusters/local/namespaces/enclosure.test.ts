import { expect, it } from 'vitest';
import { explainRefusal } from './enclosure.js';

const DENIED = 'unshare: write failed /proc/self/uid_map: Operation not permitted\n';
const APPARMOR = { '/proc/sys/kernel/apparmor_restrict_unprivileged_userns': '1\n' };

it.each<[string, Record<string, string>, string, string]>([
  [DENIED, APPARMOR, 'AppArmor', 'Run with sudo, or: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0'],
  [DENIED, { ...APPARMOR, '/proc/self/status': 'Name:\tnode\nSeccomp:\t2\n' }, 'this container', '--privileged'],
  [DENIED, { '/proc/sys/kernel/unprivileged_userns_clone': '0\n' }, 'turned off', 'unprivileged_userns_clone=1'],
  [DENIED, {}, 'uid_map: Operation not permitted', 'sudo'],
  ['unshare: unshare failed: No space left on device', {}, 'limit', 'user.max_user_namespaces'],
  ['sh: 2: ip: not found', {}, 'ip is not installed', 'iproute2'],
  ['sh: line 2: ip: command not found', {}, 'ip is not installed', 'iproute2'],
  ['unshare: failed to execute hostname: No such file or directory', {}, 'hostname is not', 'package hostname'],
  ['spawnSync setpriv ENOENT', {}, 'setpriv is not installed', 'util-linux'],
  ["unshare: unrecognized option '--keep-caps'", {}, 'too old', '2.36'],
])('explains %j with the settings %j', (output, files, why, remedy) => {
  expect(explainRefusal(output, (path) => files[path] ?? '')).toMatchObject({
    why: expect.stringContaining(why) as string,
    remedy: expect.stringContaining(remedy) as string,
  });
});
