/** The groups of nodes that a user has named for a fault. */
export type NodeGroups = readonly (readonly string[])[];

/** The start of two groups: `:n1+n2/n3`. */
const GROUPS = /:n\d[^/]*\/n\d/;

/** Whether a kind of fault in a plan or history ends in groups of nodes, as `split:n1+n2/n3` does. */
export function namesNodes(kind: string): boolean {
  return GROUPS.test(kind);
}

/** Separates a kind of fault from the groups that follow it, if any. The names are not checked. */
export function splitKind(text: string): { readonly kind: string; readonly groups?: NodeGroups } {
  const colon = text.indexOf(':');
  if (colon < 0) return { kind: text };
  const groups = text.slice(colon + 1).split('/');
  return { kind: text.slice(0, colon), groups: groups.map((group) => group.split('+').map((name) => name.trim())) };
}

/** The inverse of `splitKind`. Plans, histories and reports all name such a fault in this form. */
export function joinKind(kind: string, groups?: NodeGroups): string {
  return groups === undefined ? kind : `${kind}:${groups.map((group) => group.join('+')).join('/')}`;
}
