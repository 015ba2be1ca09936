import { run } from '../../shared/helpers/run-tool.js';

/** How commands get root on this host (directly or through passwordless `sudo`), or why they cannot. */
export type Root = { readonly by: 'root' | 'sudo'; readonly prefix: readonly string[] } | { readonly why: string };

/** Network tools are often missing from an ordinary user's PATH. */
export const TOOLS_PATH = '/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin';

/** Never prompts. If sudo requires a password, it counts as unavailable. */
export async function findRoot(): Promise<Root> {
  if (process.getuid?.() === 0) return { by: 'root', prefix: [] };
  try {
    // Test with node, which sudo must allow in any case. Other commands may be denied.
    await run(['sudo', '-n', process.execPath, '--version']);
    return { by: 'sudo', prefix: ['sudo', '-n'] };
  } catch (error) {
    const said = error instanceof Error ? error.message.replace(/^sudo -n \S+ --version: /, '') : String(error);
    return {
      why: `user ${process.env['USER'] ?? process.getuid?.() ?? ''} is not root, and sudo failed: ${said}`,
    };
  }
}
