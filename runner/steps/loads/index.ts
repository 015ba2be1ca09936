/** The table of loads. */
import { z } from 'zod';
import { burst } from './burst.js';
import { idle } from './idle.js';
import type { StepLoad } from './load.js';
import { onlyReads } from './only-reads.js';
import { standby } from './standby.js';
import { writesAtSuccessor } from './writes-at-successor.js';

/** Plans store these names. */
const LOADS = {
  standby,
  'only-reads': onlyReads,
  'writes-at-successor': writesAtSuccessor,
  idle,
  burst,
};

export type LoadName = keyof typeof LOADS;

const descriptions = Object.entries(LOADS).map(([name, { description }]) => `${name}: ${description}`);

export const loadSchema = z.enum(Object.keys(LOADS) as LoadName[]).describe(descriptions.join('\n'));

/** Undefined for a step with the usual load. */
export function loadOf({ load }: { readonly load?: LoadName }): StepLoad | undefined {
  return load === undefined ? undefined : LOADS[load];
}
