import { z } from 'zod';
import { FILE_ERRORS, JOURNAL_STEPS, POINT_PHASES, POINT_SIDES, POINT_STEPS, STOPS } from '../history/crash-points.js';

export const filePointSchema = z.object({
  side: z.enum(POINT_SIDES),
  step: z.enum(POINT_STEPS),
  path: z.string(),
  to: z.string().optional(),
  follows: z.enum(JOURNAL_STEPS).optional(),
  overtakes: z.literal(true).optional(),
  occurrence: z.int().optional(),
  isLong: z.literal(true).optional(),
  addsPage: z.literal(true).optional(),
  error: z.enum(FILE_ERRORS).optional(),
});

export const crashPointSchema = filePointSchema.extend({
  phase: z.enum(POINT_PHASES),
  stopsBy: z.enum(STOPS).optional(),
});
