/** Fits the jobs in examples/ci, which are written for npm, to a project's package manager. */
import { NPM, type PackageManager } from '../../runner/shared/package-manager.js';

/** A step of GitHub or a line of GitLab's script. The group is what precedes the command. */
const INSTALL = /^( *- (?:run: )?)npm ci\n/gm;
const NPM_CACHE = /^ *cache: npm\n/gm;
const PROGRAM = 'exec node_modules/.bin/faultline';
/** `exec yarn faultline` would be shorter, but Yarn does not pass on the SIGINT with which GitHub cancels a job. */
const PLUG_AND_PLAY_PROGRAM = 'exec env NODE_OPTIONS="$(yarn exec printenv NODE_OPTIONS)" node "$(yarn bin faultline)"';

export function withPackageManager(job: string, manager: PackageManager, hasPlugAndPlay: boolean): string {
  if (manager === NPM) return job;
  const commands = [...manager.setup, manager.install];
  return job
    .replace(NPM_CACHE, '')
    .replace(INSTALL, (_, head: string) => commands.map((command) => `${head}${command}\n`).join(''))
    .replaceAll(PROGRAM, () => (hasPlugAndPlay ? PLUG_AND_PLAY_PROGRAM : PROGRAM));
}
