/** The groups of nodes that a user has named for a fault. */
export type NodeGroups = readonly (readonly string[])[];

/** Whether a kind of fault in a plan or history ends in groups of nodes, as `split:n1+n2/n3` does. */
export function namesNodes(kind: string): boolean {
  return /:n\d[^/]*\/n\d/.test(kind);
}

/** Separates a kind of fault from the groups that follow it, if any. The names are not checked. */
export function splitKind(text: string): { readonly kind: string; readonly groups?: NodeGroups } {
  const [kind = '', rest] = text.split(/:(.*)/s);
  if (rest === undefined) return { kind };
  return { kind, groups: rest.split('/').map((group) => group.split('+').map((name) => name.trim())) };
}

/** The inverse of `splitKind`. Plans, histories and reports all name such a fault in this form. */
export function joinKind(kind: string, groups?: NodeGroups): string {
  return groups === undefined ? kind : `${kind}:${groups.map((group) => group.join('+')).join('/')}`;
}
