/** The schemas that the definitions of all kinds of plug-in share. */
import { z } from 'zod';

export const NAME = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,39}$/, 'expected at most 40 lowercase letters, digits and hyphens, starting with a letter');
export const METHOD = z.custom((value) => typeof value === 'function', 'expected a function');
export const TEXTS = z.array(z.string());
