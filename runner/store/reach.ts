import { z } from 'zod';
import type { Reach } from '../../src/history/reach.js';

const name = z.string();
const faults = z.record(z.string(), z.int());

const tierReach = z.object({ name, faults });
const pairReach = z.object({ tiers: z.tuple([name, name]).readonly(), faults, cuts: z.int() });
const groupReach = z.object({
  name,
  nodes: z.array(name).readonly(),
  faults,
  failovers: z.int(),
  hasData: z.boolean().exactOptional(),
});

export const reachSchema = z.object({
  tiers: z.array(tierReach).readonly(),
  pairs: z.array(pairReach).readonly(),
  groups: z.array(groupReach).readonly(),
}) satisfies z.ZodType<Reach>;
