import { z } from 'zod';

export const scopeSchema = z.object({
  /** A group replicates the same data and elects a leader. A service is one that the user has named. */
  sort: z.enum(['tier', 'group', 'service']),
  name: z.string(),
  nodes: z.array(z.string()).min(1).readonly(),
});

/** The part of a system from which a fault or a round takes its targets. */
export type Scope = Readonly<z.infer<typeof scopeSchema>>;

/** Returns the scope in the recorded value of a fault or a round, if it has one. */
export function scopeIn(value: unknown): Scope | undefined {
  const { scope } = (value ?? {}) as { readonly scope?: unknown };
  return scope === undefined ? undefined : scopeSchema.safeParse(scope).data;
}
