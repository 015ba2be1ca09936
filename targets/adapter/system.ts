import { clientCode } from '../../src/control/native-clients.js';
import { FaultlineError } from '../../src/errors.js';
import { takesRules, withRules } from '../../src/plugin/call-rules.js';
import type { ClientAdapter, Run, System } from '../../src/plugin/system.js';
import { setUpClient, tearDownClient } from '../../runner/shared/client-hooks.js';
import { openerOf, stuckClient, type Suspect } from '../second-opinion/stuck-client.js';
import { succeedsInThread } from '../second-opinion/thread.js';
import { AdapterSession } from './session.js';
import { examineAdapter, tryAdapter } from './trial.js';

/**
 * Makes the client of a user's adapter obey the rules of client files, and adds a trial to its `setup`. This is for
 * real nodes. Other clients decide their outcomes by themselves.
 */
export function withUsersRules(system: System): System {
  return takesRules(system.client) ? { ...system, client: ruledClient(system) } : system;
}

function ruledClient({ name, client, trustClient }: System): ClientAdapter {
  /** By cluster, because a fault may get a copy of the run. */
  const sessions = new WeakMap<Run['cluster'], AdapterSession>();
  const sessionOf = (run: Run): AdapterSession => {
    const session = sessions.get(run.cluster) ?? new AdapterSession(run);
    sessions.set(run.cluster, session);
    return session;
  };
  const ruled: ClientAdapter = {
    open: (context, run, signal) => client.open(withRules(context, sessionOf(run).follow), run, signal),
  };
  const suspectOf = (run: Run): Suspect => ({
    run,
    name: `the client of ${name}`,
    unserved: sessionOf(run).unserved,
    open: openerOf(ruled, run),
    succeedsAfresh: (calls, limitMs) => succeedsInThread(run, undefined, calls, limitMs),
  });
  return {
    stuckClient: (run, callMs) => stuckClient(suspectOf(run), callMs),
    ...client,
    open: (context, run, signal) => sessionOf(run).unserved.track(context.node, () => ruled.open(context, run, signal)),
    examine: (run, signal) =>
      examineAdapter(sessionOf(run), client, signal).catch((error: unknown) => {
        throw naming(name, error);
      }),
    isOpaque: () => clientCode.hasNativeModule,
    uncheckedOperations: (run) => (trustClient === true ? [] : sessionOf(run).loadTrial.unchecked),
    // The adapter's own hooks keep their limits, and the trial has one for every call.
    setupMs: Infinity,
    async setup(run, signal) {
      await setUpClient(client, run, signal);
      await tryAdapter(sessionOf(run), client, signal).catch((error: unknown) => {
        throw signal.aborted ? error : naming(name, error);
      });
    },
    teardown: (run) => tearDownClient(client, run),
  };
}

/** The rules do not know whose mistake they report. */
function naming(system: string, error: unknown): unknown {
  const start = `the client of ${system}: `;
  if (!(error instanceof FaultlineError) || error.message.startsWith(start)) return error;
  return new FaultlineError(error.code, `${start}${error.message}`, { kind: 'usage', hint: error.hint });
}
