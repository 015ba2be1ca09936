/** Keeps secrets out of a run's folder, while its checkers still see them. */
import { isDeepStrictEqual } from 'node:util';
import { jsonOf } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { hideInEvent, hideInRecord } from '../../src/secrets/hide.js';
import { readLines } from '../formats/lines.js';
import { notice, type CliContext } from '../shared/context.js';
import { maskLogs } from '../store/mask-logs.js';
import { replaceFile } from '../store/replace-file.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredRun } from '../store/schema.js';
import { withSecretsLocated } from './sources/sources.js';

/** Hides the secrets in the events of a run, and remembers the originals of those that had any. */
export class EventFilter {
  /** By index, as lines of a history. A client may still change the value that it returned. */
  readonly #originals = new Map<number, string>();

  get hasHidden(): boolean {
    return this.#originals.size > 0;
  }

  hide(op: Op): Op {
    const hidden = hideInEvent(op);
    if (hidden !== op) this.#originals.set(op.index, jsonOf({ ...op, value: op.value ?? null }));
    return hidden;
  }

  /** Puts the originals back into the text of the stored history. */
  async *restore(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const lines of readLines(chunks, FILES.history)) {
      const texts = lines.map(({ number, text, terminated }) =>
        terminated ? `${this.#originals.get(number - 1) ?? text}\n` : text,
      );
      yield Buffer.from(texts.join(''));
    }
  }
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
