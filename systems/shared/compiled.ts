import { z } from 'zod';

/** Compiling a schema takes about as long as this many uses. */
const USES_BEFORE_COMPILING = 50;

/**
 * Returns a function that gives the schema, compiled once it has been needed often. Both forms have the same results.
 * A simulation reads thousands of statuses, logs and command lines, whereas a real node may read just one.
 */
export function compiledWhenHot<Schema extends z.ZodType>(schema: Schema): () => Schema {
  let current = schema;
  let uses = 0;
  return () => {
    uses++;
    if (uses === USES_BEFORE_COMPILING) current = z.compile(schema);
    return current;
  };
}
