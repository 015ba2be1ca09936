/** Cleans a history for a bundle. It may hold secrets that were not known as such when it was stored. */
import { learnFromBody, learnFromPath } from '../../applications/entries/bundle.js';
import { isClientOp } from '../../src/history/op.js';
import { hideInData, hideInEvent } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { mapStrings } from '../../src/secrets/map-data.js';
import { JournalWriter } from '../../runner/formats/journal.js';
import { historyBatches } from '../../runner/formats/read-history.js';
import { FILES, type RunFolder } from '../../runner/store/run-folder.js';

/** Learns the secrets that an application's history reveals. They may be in its logs and its test file too. */
export async function learnSecretsOfHistory(run: RunFolder): Promise<void> {
  if (run.plan().app === undefined) return;
  knownSecrets().addNames(run.results().tests?.map(({ name }) => name) ?? []);
  for await (const ops of historyBatches(run.path(FILES.history))) {
    for (const { value, requests = [], error } of ops.filter(isClientOp)) {
      learnFromBody([value, requests, error]);
      for (const { path } of requests) learnFromPath(path);
    }
  }
}

/** Writes the history of a run to a new file, and applies `edit` to its strings. Returns whether it had secrets. */
export async function copyHistory(from: RunFolder, to: string, edit: (text: string) => string): Promise<boolean> {
  const isApplication = from.plan().app !== undefined;
  using journal = new JournalWriter(to);
  let hadSecrets = false;
  for await (const ops of historyBatches(from.path(FILES.history))) {
    for (const op of ops) {
      const value = isApplication && isClientOp(op) ? hideInData(op.value) : op.value;
      const hidden = hideInEvent(value === op.value ? op : { ...op, value });
      hadSecrets ||= hidden !== op;
      journal.append(mapStrings(hidden, edit));
    }
  }
  return hadSecrets;
}
