import { isRecord } from '../history/is-record.js';

type Fields = Readonly<Record<string, unknown>>;

const EXAMPLE = "{ role: 'leader', term: 3 }";

/** Whether a value has any of the fields that describe a node's part in elections. */
export function hasElectionFields(value: unknown): value is Fields {
  return isRecord(value) && ['role', 'leader', 'term'].some((field) => field in value);
}

/**
 * Returns the groups in a raw status as pairs of name and view, or undefined if it has none. Throws if they have the
 * wrong form. A status that passes a server's JSON on may have something else of that name beside its role.
 */
export function reportedGroups(status: Fields): readonly (readonly [string, Fields])[] | undefined {
  const { groups } = status;
  if (groups === undefined || groups === null) return undefined;
  const entries = isRecord(groups) && !(groups instanceof Map) ? Object.entries(groups) : undefined;
  if (hasElectionFields(status) && entries?.some(([, view]) => hasElectionFields(view)) !== true) return undefined;
  if (entries === undefined)
    throw new Error(`groups must be a plain object with the names of the groups as keys, such as { a: ${EXAMPLE} }`);
  return entries.flatMap(([name, view]) => {
    if (view === undefined || view === null) return [];
    if (!isRecord(view)) throw new Error(`groups.${name} must be an object, such as ${EXAMPLE}`);
    return [[name, view] as const];
  });
}
