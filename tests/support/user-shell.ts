import { delimiter } from 'node:path';
import { execa } from 'execa';
import { ROOT } from './doc-commands.js';

/** The environment of a user's shell, without the traces of `npm test`. npm uses its cache where it can. */
const ENVIRONMENT = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^npm_(?!config_)|^npm_config_(local_prefix|ignore_scripts)|^GITHUB_|^NODE_ENV/.test(name),
    ),
  ),
  PATH: (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((entry) => !entry.startsWith(ROOT))
    .join(delimiter),
  NODE_EXTRA_CA_CERTS: process.env['REGISTRY_CA_CERTS'] ?? '',
  // npm and the compiler spend less time collecting garbage.
  NODE_OPTIONS: '--max-semi-space-size=64',
  // No compiler is needed: the native add-ons of ssh2 are optional.
  CC: 'false',
  CXX: 'false',
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
  npm_config_yes: 'false',
};

/** Runs a command as a user would type it, with the real npm and npx. */
export function userShell(command: string, cwd: string, variables: NodeJS.ProcessEnv = {}) {
  const env = { ...ENVIRONMENT, ...variables };
  return execa(command, { cwd, env, extendEnv: false, shell: true, reject: false, all: true, stdin: 'ignore' });
}
