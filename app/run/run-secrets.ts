/** Keeps secrets out of a run's folder, while its checkers still see them. */
import { isDeepStrictEqual } from 'node:util';
import { jsonOf, parseJson } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { hideInEvent, hideInRecord } from '../../src/secrets/hide.js';
import { notice, type CliContext } from '../shared/context.js';
import { maskLogs } from '../store/mask-logs.js';
import { replaceFile } from '../store/replace-file.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredRun } from '../store/schema.js';
import { withSecretsLocated } from './sources/sources.js';

/** Hides the secrets in the events of a run, and remembers the originals of those that had any. */
export class EventFilter {
  readonly #originals = new Map<number, Op>();

  get hasHidden(): boolean {
    return this.#originals.size > 0;
  }

  hide(op: Op): Op {
    const hidden = hideInEvent(op);
    if (hidden !== op) this.#originals.set(op.index, asIfStored(op));
    return hidden;
  }

  restore(stored: readonly Op[]): readonly Op[] {
    return stored.map((op) => this.#originals.get(op.index) ?? op);
  }
}

/** A copy of an event as it would be read from the history. A client may still change the value that it returned. */
function asIfStored(op: Op): Op {
  const line = jsonOf({ ...op, value: op.value ?? null });
  return parseJson(line) as Op;
}

/** Returns whether the logs had any secret. */
export function hideLogs(folder: RunFolder, context: CliContext): boolean {
  return maskLogs(folder.dir, (trouble) => notice(context, `faultline: ${trouble}`));
}

/** An application's requests may show that a recorded variable, or a string in its test file, is a credential. */
export function hideLateSecrets(folder: RunFolder, run: StoredRun, plan: StoredPlan): void {
  if (plan.app === undefined || run.sources === undefined) return;
  const hidden = hideInRecord({ ...run, sources: withSecretsLocated(run.sources, plan) });
  if (!isDeepStrictEqual(hidden, run)) replaceFile(folder.path(FILES.run), `${JSON.stringify(hidden, null, 2)}\n`);
}
