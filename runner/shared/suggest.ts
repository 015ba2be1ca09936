import { distance } from 'fastest-levenshtein';
import type { FaultlineError } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';

/** Looks up a name. Throws a usage error if it is unknown. */
export function lookUp<T>(what: string, name: string, table: Readonly<Record<string, T>>): T {
  const found = Object.hasOwn(table, name) ? table[name] : undefined;
  if (found !== undefined) return found;
  throw unknownName(what, name, Object.keys(table));
}

const FEW_NAMES = 5;

/** A usage error that suggests the nearest name. The hint is left out if there is a suggestion and the list is long. */
export function unknownName(
  what: string,
  name: string,
  names: readonly string[],
  hint = `Choose from: ${names.join(', ') || 'none'}.`,
): FaultlineError {
  const suggestion = guess(name, names);
  return usageError(
    `unknown ${what} "${name}".${suggestion}`,
    suggestion === '' || names.length <= FEW_NAMES ? hint : undefined,
  );
}

/** Returns a suggestion such as ` Did you mean kill?` (with a leading space), or '' if no name is close. */
export function guess(name: string, names: readonly string[]): string {
  const nearest = nearestName(name, names);
  return nearest === undefined ? '' : ` Did you mean ${nearest}?`;
}

/** The name that a misspelled one most likely stands for, if any is close. */
export function nearestName(name: string, names: readonly string[]): string | undefined {
  const nearest = names
    .filter((known) => name.length <= 2 * known.length + 2)
    .map((known) => ({ known, edits: distance(name, known) }))
    .sort((a, b) => a.edits - b.edits)[0];
  return nearest !== undefined && nearest.edits <= Math.max(2, name.length / 3) ? nearest.known : undefined;
}
