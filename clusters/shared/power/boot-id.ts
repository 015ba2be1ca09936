/**
 * Some programs tell a power failure from a kill by the kernel's boot ID, so a node needs a new one after each cut.
 *
 * An ordinary file cannot stand in for it, because LMDB for Node.js checks that the ID comes from procfs. The NIS
 * domain name does, and each node has its own. So that is mounted over the boot ID, in the node's namespaces only.
 */
import { promisify } from 'node:util';
import { execFile, stretched } from '../../../src/internal.js';
import { toolEnvironment } from '../helpers/run-tool.js';
import { perlCommand } from './perl.js';

export const NO_PERL = 'perl is not installed';
const LIMIT_MS = 30_000;

/** It needs no tool among the node's files, which may be those of an image with a single program. */
const SCRIPT = `my ($pid, $id, $folder) = @ARGV; my $MS_BIND = 4096;
my ($name, $boot) = ('/proc/sys/kernel/domainname', '/proc/sys/kernel/random/boot_id');
my @spaces = map { open(my $space, '<', "/proc/$pid/ns/$_") or die "$_: $!\\n"; $space } qw(uts mnt);
syscall($SETNS, fileno($_), 0) == 0 or die "setns: $!\\n" for @spaces;
syscall($SETDOMAINNAME, $id, length $id) == 0 or die "setdomainname: $!\\n";
(stat $name)[1] == (stat $boot)[1] or syscall($MOUNT, $name, $boot, 0, $MS_BIND, 0) == 0 or die "mount: $!\\n";
my $path; mkdir($path .= "$_/") for split '/', $folder;`;

/**
 * Sets the boot ID in the mount and UTS namespaces of a process, which must be those of a node. It also creates
 * `folder` there, if that is missing.
 */
export async function setBootId(pid: number, id: string, folder = ''): Promise<void> {
  const [command, ...args] = perlCommand(SCRIPT, String(pid), id, folder);
  const options = { env: toolEnvironment(), timeout: stretched(LIMIT_MS) };
  await promisify(execFile)(command, args, options).catch((cause: Error & { code?: unknown; stderr?: string }) => {
    const why = cause.code === 'ENOENT' ? NO_PERL : cause.stderr?.trim() || 'perl timed out';
    throw new Error(`cannot renew the boot ID: ${why}`, { cause });
  });
}
