/** Puts itself under the filter, hands that to the supervisor, and then turns into the node's program. */
import { writeSync } from 'node:fs';
import { constants } from 'node:os';
import { libc } from '../../../src/internal.js';
import { installFilter } from './filter.js';
import { LAUNCH_VARIABLE, type Launch } from './messages.js';
import { signUp } from './router.js';

const CANNOT_START = 127;
const F_SETFD = 2;
const SIG_DFL = 0;

const { [LAUNCH_VARIABLE]: text = '', ...own } = process.env;
const { channel, node, argv, env } = JSON.parse(text) as Launch;
const door = libc.openSocket('datagram', 'connect', channel.name) ?? fail();
if (submit()) becomeProgram();
// This process may have given up privileges for nothing, so it waits for the watch to replace it.
else setInterval(() => undefined, 60_000);

/** Returns whether the supervisor gets the calls from now on. */
function submit(): boolean {
  const routed = signUp('descendants');
  if (routed !== undefined) return hand('router', routed) && hand('router', signUp('own'));
  return hand('listener', installFilter());
}

function hand(source: 'router' | 'listener', descriptor: number | undefined): boolean {
  if (!libc.send(door, `${channel.password} ${node} ${source}`, descriptor)) fail();
  return descriptor !== undefined;
}

/** Undoes what Node.js has set up for itself. `process.execve` would neither search the PATH nor run plain scripts. */
function becomeProgram(): void {
  for (const descriptor of [0, 1, 2]) libc.call('fcntl', descriptor, F_SETFD, 0);
  for (const signal of [constants.signals.SIGPIPE, constants.signals.SIGXFSZ]) libc.call('signal', signal, SIG_DFL);
  libc.blockSignals('none');
  if (env['PATH'] !== undefined) process.env['PATH'] = env['PATH'];
  const marks = Object.entries(own).filter(([name]) => name.startsWith('FAULTLINE_'));
  const variables = Object.entries({ ...env, ...Object.fromEntries(marks) }).map((entry) => entry.join('='));
  libc.call(
    'execvpe',
    libc.cString(argv[0]),
    libc.struct(...argv.map(libc.cString), 0),
    libc.struct(...variables.map(libc.cString), 0),
  );
  fail();
}

function fail(): never {
  writeSync(2, `faultline cannot start ${argv[0]}\n`);
  process.exit(CANNOT_START);
}
