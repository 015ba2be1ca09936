import { z } from 'zod';

export const scopeSchema = z.object({
  /** A group replicates the same data and elects a leader. A service is one that the user has named. */
  sort: z.enum(['tier', 'group', 'service']),
  name: z.string(),
  nodes: z.array(z.string()).min(1).readonly(),
});

/** The part of a system from which a fault or a round takes its targets. */
export type Scope = Readonly<z.infer<typeof scopeSchema>>;

/** Stands for the kind in the label of a word that names only a nemesis, such as `pause:gateway`. */
export const ANY_KIND = '*';

export const scopedFaultSchema = z.object({
  /** Takes the place of a kind in plans: `one:gateway`, or `*:gateway`. */
  label: z.string(),
  scope: scopeSchema,
  /** The kinds from which each fault is drawn. */
  kinds: z.array(z.string()).min(1).readonly(),
});

/** Faults that `--nemesis` aims at a scope. */
export type ScopedFault = Readonly<z.infer<typeof scopedFaultSchema>>;

/** Spells a fault of a plan as `--nemesis` does. */
export function asWritten(fault: string): string {
  return fault.replace(`/${ANY_KIND}:`, ':');
}

export function scopedWord(nemesis: string, { label }: ScopedFault): string {
  return asWritten(`${nemesis}/${label}`);
}

/** Returns the scope in the recorded value of a fault or a round, if it has one. */
export function scopeIn(value: unknown): Scope | undefined {
  const { scope } = (value ?? {}) as { readonly scope?: unknown };
  return scope === undefined ? undefined : scopeSchema.safeParse(scope).data;
}

/** Whether the name of a group can stand alone in a sentence, as `rs0` can, unlike `b` or `0-5460`. */
export function needsNoNoun(group: string): boolean {
  return /^\p{L}.{2}/u.test(group);
}

export function scopeOfTier({ name, nodes }: Pick<Scope, 'name' | 'nodes'>): Scope {
  return { sort: 'tier', name, nodes };
}
