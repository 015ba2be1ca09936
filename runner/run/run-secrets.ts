/** Keeps secrets out of a run's folder, while its checkers still see them. */
import { renameSync, rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { jsonOf } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { hideInEvent, hideInRecord } from '../../src/secrets/hide.js';
import { JournalWriter } from '../formats/journal.js';
import { readLines, type Line } from '../formats/lines.js';
import { historyBatches } from '../formats/read-history.js';
import { PackedTexts } from '../shared/packed-texts.js';
import { replaceFile } from '../store/replace-file.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredRun } from '../store/schema.js';
import { withSecretsLocated } from './sources/sources.js';

/** Hides the secrets in the events of a run, and remembers the originals of those that had any. */
export class EventFilter {
  /** As lines of a history, because a client may still change the value that it returned. */
  readonly #originals = new PackedTexts();
  /** The index of each of those events. */
  readonly #indices: number[] = [];

  get hasHidden(): boolean {
    return this.#indices.length > 0;
  }

  hide(op: Op): Op {
    const hidden = hideInEvent(op);
    if (hidden === op) return op;
    this.#originals.add(jsonOf({ ...op, value: op.value ?? null }));
    this.#indices.push(op.index);
    return hidden;
  }

  /** Puts the originals back into the text of the stored history. */
  async *restore(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let next = 0;
    const restored = ({ number, text, terminated }: Line): string => {
      if (!terminated) return text;
      return `${this.#indices[next] === number - 1 ? this.#originals.at(next++) : text}\n`;
    };
    for await (const lines of readLines(chunks, FILES.history)) yield Buffer.from(lines.map(restored).join(''));
  }
}

/**
 * An answer may have a token that shows itself to be one only when a later call uses it. Filters the stored history
 * again, and returns whether it had such a token.
 */
export async function hideLateTokens(folder: RunFolder): Promise<boolean> {
  const path = folder.path(FILES.history);
  if (!(await hasSecrets(path))) return false;
  const temporary = `${path}.tmp`;
  try {
    {
      using journal = new JournalWriter(temporary);
      for await (const ops of historyBatches(path)) for (const op of ops) journal.append(hideInEvent(op));
    }
    renameSync(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
  return true;
}

async function hasSecrets(history: string): Promise<boolean> {
  for await (const ops of historyBatches(history)) if (ops.some((op) => hideInEvent(op) !== op)) return true;
  return false;
}

/** The calls of a run may show that a recorded variable, or a string in the user's file, is a credential. */
export function hideLateSecrets(folder: RunFolder, run: StoredRun, plan: StoredPlan): void {
  if (run.sources === undefined) return;
  const hidden = hideInRecord({ ...run, sources: withSecretsLocated(run.sources, plan) });
  if (!isDeepStrictEqual(hidden, run)) replaceFile(folder.path(FILES.run), `${JSON.stringify(hidden, null, 2)}\n`);
}
