import { succeedsInThread } from '../second-opinion/thread.js';
import { unanswered, type OpenClient, type Suspect } from '../second-opinion/stuck-client.js';
import type { UnservedCall } from '../second-opinion/unserved.js';
import { FileClient } from './client.js';
import { freshCopyOf } from './fresh-copy.js';
import { ClientFileSession } from './session.js';

/** The client of a session, for the question whether it is stuck. */
export function suspectOf(session: ClientFileSession): Suspect {
  const { file, run, unserved } = session;
  return {
    run,
    name: file.path,
    unserved,
    open: openerOf(session),
    succeedsAfresh(calls, limitMs) {
      // This notes their keys for removal, in case the old copy has never got as far as sending them.
      for (const { call } of calls) session.asStored(call);
      if (file.program !== undefined) return succeedsInProcess(session, calls, limitMs);
      return succeedsInThread(run, file.adapter === undefined ? file.path : undefined, calls, limitMs);
    },
  };
}

async function succeedsInProcess({ file, run }: ClientFileSession, calls: readonly UnservedCall[], limitMs: number) {
  const fresh = new ClientFileSession(await freshCopyOf(file), run);
  await using _ending = { [Symbol.asyncDispose]: () => fresh.end() };
  fresh.isOnTrial = false;
  await fresh.file.program?.running();
  return (await unanswered(calls, openerOf(fresh), run, limitMs)).length === 0;
}

function openerOf(session: ClientFileSession): OpenClient {
  return async (home) => new FileClient(session, home);
}
