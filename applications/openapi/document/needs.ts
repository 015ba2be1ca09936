/** Finds out whether a request needs a schema that the document does not have. */
import type { Schema } from './types.js';

/** No value is drafted for anything deeper. */
const MAX_LEVELS = 8;

export class Needs {
  readonly #problems = new Map<Schema, string | undefined>();

  /** Optional properties do not count, because a request can do without them. */
  problemOf(schema: Schema | undefined, level = 0): string | undefined {
    if (schema === undefined || level > MAX_LEVELS) return undefined;
    if (schema.problem !== undefined) return schema.problem;
    if (this.#problems.has(schema)) return this.#problems.get(schema);
    // The schema may contain itself.
    this.#problems.set(schema, undefined);
    const required = [...schema.required].map((name) => schema.properties.get(name));
    const needed = [schema.items, ...required.filter((property) => property?.readOnly === false)];
    const problem = needed.map((inner) => this.problemOf(inner, level + 1)).find(Boolean);
    this.#problems.set(schema, problem);
    return problem;
  }
}
