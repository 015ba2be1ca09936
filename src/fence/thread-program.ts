/** Each worker thread of a client loads this first. Everything that such a thread does is the client's. */
import { gateChildren } from './child-gate.js';
import { overhear } from './client-fence.js';
import { gateDatagrams } from './datagram-gate.js';
import type { Argv } from './kernel-fence.js';
import type { Connection } from './places.js';
import { connectionRefused, gateSockets } from './socket-gate.js';
import { MainThread } from './threads.js';

const main = new MainThread();

function choose(candidates: readonly Connection[]): readonly Connection[] {
  const chosen = main.choose(candidates);
  if (chosen.length === 0) throw connectionRefused(candidates[0] as Connection);
  return chosen;
}

function supervisorFor(file: string): Argv {
  const { supervisor } = main.settings;
  if (supervisor === undefined) throw new Error(`faultline has no fence for ${file} here, so it needs mayReach: '*'`);
  return supervisor;
}

gateSockets((socket) => {
  overhear(socket, (text) => main.hear(text));
  return choose;
});
gateDatagrams(() => () => choose);
gateChildren({
  program: supervisorFor,
  blockingProgram: (file) => ({ words: supervisorFor(file), [Symbol.dispose]: () => undefined }),
  thread: () => import.meta.filename,
});
