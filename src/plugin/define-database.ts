import { z } from 'zod';
import { FaultlineError } from '../errors.js';
import { looksLikeTypo, messageWithPlace } from './client-errors.js';
import { assertShape, checked } from './define.js';
import { METHOD } from './shapes.js';
import { marked } from './kinds.js';
import type { Database, DatabaseDraft } from './known-database.js';

const FACTS = z.looseObject({ summary: z.string(), settings: z.record(z.string(), z.json()) });
const SYSTEM = z.looseObject({
  workloads: z.array(z.string()).min(1),
  client: z.looseObject({ open: METHOD }),
  survivesPower: METHOD.optional(),
});

/**
 * Defines a database that `--at`, `--compose` and `--attach` recognize, so that it needs no client file. Throws
 * FaultlineError `bad-plugin` (usage) with the invalid field.
 */
export function defineDatabase(draft: DatabaseDraft): Database {
  const { name, aliases = [] } = checked('database', { ...draft } as Database);
  const names = [name, ...aliases] as const;
  const returned = <T>(call: string, shape: z.ZodType, value: T): T => {
    assertShape('database', z.looseObject({ [call]: shape }), { name, [call]: value });
    return value;
  };
  /** Other errors only mean that the server is not ready, or is another database. */
  const reportingTypos = async <T>(method: string, call: () => Promise<T>): Promise<T> => {
    try {
      return await call();
    } catch (cause) {
      if (!looksLikeTypo(cause)) throw cause;
      const message = `database "${name}": ${method}: ${messageWithPlace(cause)}`;
      throw new FaultlineError('bad-plugin', message, { kind: 'usage', hint: 'Fix this error in the plug-in.', cause });
    }
  };
  return marked('database', {
    ...draft,
    names,
    imageWords: draft.imageWords ?? names,
    schemes: draft.schemes ?? names,
    recognizes: (...args) => reportingTypos('recognizes', () => draft.recognizes(...args)),
    inspect: async (...args) =>
      returned('inspect()', FACTS, await reportingTypos('inspect', () => draft.inspect(...args))),
    system: (...args) => returned('system()', SYSTEM, draft.system(...args)),
  });
}
