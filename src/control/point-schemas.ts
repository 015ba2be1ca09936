import { z } from 'zod';
import { JOURNAL_STEPS, POINT_PHASES, POINT_SIDES, POINT_STEPS } from '../history/crash-points.js';

export const filePointSchema = z.object({
  side: z.enum(POINT_SIDES),
  step: z.enum(POINT_STEPS),
  path: z.string(),
  to: z.string().optional(),
  follows: z.enum(JOURNAL_STEPS).optional(),
  overtakes: z.literal(true).optional(),
});

export const crashPointSchema = filePointSchema.extend({ phase: z.enum(POINT_PHASES) });
