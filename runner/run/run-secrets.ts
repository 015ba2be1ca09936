/** Keeps secrets out of a run's folder, while its checkers still see them. */
import { renameSync, rmSync } from 'node:fs';
import { jsonOf } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { hideInEvent, hideInRecord } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { mapStrings } from '../../src/secrets/map-data.js';
import { STAND_IN } from '../../src/secrets/password-list.js';
import { hidePossibleTokens, possibleTokensIn } from '../../src/secrets/possible-tokens.js';
import { JournalWriter } from '../formats/journal.js';
import { readLines, type Line } from '../formats/lines.js';
import { historyBatches } from '../formats/read-history.js';
import { PackedTexts } from '../shared/packed-texts.js';
import { maskFile } from '../store/publish-logs.js';
import { replaceFile } from '../store/replace-file.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import type { StoredPlan, StoredRun } from '../store/schema.js';
import { withSecretsLocated } from './sources/sources.js';

/**
 * Hides the secrets in the events of a run, and remembers the originals of those that had any.
 *
 * An application's answer may have a token that shows itself to be one only when a later call uses it. The run may be
 * killed before that, so with `mayLearnLate`, whatever looks like a token is hidden too, until `settle` is called.
 */
export class EventFilter {
  /** Whether any event had a secret. */
  hasHidden = false;
  readonly #mayLearnLate: boolean;
  /** As lines of a history, because a client may still change the value that it returned. */
  readonly #originals = new PackedTexts();
  /** The index of each of those events. */
  readonly #indices: number[] = [];

  constructor({ mayLearnLate }: { readonly mayLearnLate: boolean }) {
    this.#mayLearnLate = mayLearnLate;
  }

  get hasChanged(): boolean {
    return this.#indices.length > 0;
  }

  hide(op: Op): Op {
    const hidden = this.#hideKnown(op);
    const stored = this.#mayLearnLate ? hidePossibleTokens(hidden) : hidden;
    if (stored === op) return op;
    this.#originals.add(jsonOf({ ...op, value: op.value ?? null }));
    this.#indices.push(op.index);
    return stored;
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

  /** Stores the history again, now that all tokens are known. */
  async settle(path: string): Promise<void> {
    if (!this.#mayLearnLate) return;
    const temporary = `${path}.tmp`;
    try {
      {
        using journal = new JournalWriter(temporary);
        for await (const ops of historyBatches(path, this.restore.bind(this)))
          for (const op of ops) journal.append(this.#hideKnown(op));
      }
      renameSync(temporary, path);
    } finally {
      rmSync(temporary, { force: true });
    }
  }

  #hideKnown(op: Op): Op {
    const hidden = hideInEvent(op);
    this.hasHidden ||= hidden !== op;
    return hidden;
  }
}

/** What run.json says until `hideLateSecrets` replaces it: no variable that may turn out to be a credential. */
export function withoutPossibleTokens(run: StoredRun): StoredRun {
  if (run.sources === undefined) return run;
  const variables = mapStrings(run.sources.variables, (text) => (possibleTokensIn(text).length > 0 ? STAND_IN : text));
  return { ...run, sources: { ...run.sources, variables } };
}

/** An adapter may log a password before it passes it to a node. The run may be killed before its logs are filtered. */
export function keepLogFiltered(folder: RunFolder): Disposable {
  return knownSecrets().onPasswords(() => {
    try {
      maskFile(folder.path(FILES.log));
    } catch {
      // There may be no log yet. Any other trouble is reported when the run ends.
    }
  });
}

/** The calls of a run may show that a recorded variable, or a string in the user's file, is a credential. */
export function hideLateSecrets(folder: RunFolder, run: StoredRun, plan: StoredPlan): void {
  if (run.sources === undefined) return;
  const hidden = hideInRecord({ ...run, sources: withSecretsLocated(run.sources, plan) });
  replaceFile(folder.path(FILES.run), `${JSON.stringify(hidden, null, 2)}\n`);
}
