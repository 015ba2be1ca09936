import { run } from '../../shared/helpers/run-tool.js';

/** How a command gets root on this host: `sudo` without a password, or not at all. */
export type Root = { readonly by: 'root' | 'sudo'; readonly prefix: readonly string[] } | { readonly why: string };

/** Tools of the network are often not on the PATH of a user. */
export const TOOLS_PATH = '/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin';

/** Asks nothing: a sudo that wants a password is none. */
export async function findRoot(): Promise<Root> {
  if (process.getuid?.() === 0) return { by: 'root', prefix: [] };
  try {
    // What it must be allowed in any case; others it may be refused.
    await run(['sudo', '-n', process.execPath, '--version']);
    return { by: 'sudo', prefix: ['sudo', '-n'] };
  } catch (error) {
    const said = error instanceof Error ? error.message.replace(/^sudo -n \S+ --version: /, '') : String(error);
    return {
      why: `user ${process.env['USER'] ?? process.getuid?.() ?? ''} is not root, and sudo does not serve: ${said}`,
    };
  }
}
