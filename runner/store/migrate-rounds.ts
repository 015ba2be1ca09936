/** The part of `migrate.ts` that turns the rounds of any version into today's. */
import { z } from 'zod';
import type { LoadName } from '../steps/loads/index.js';
import { roundSchema, withBurst, type Round, type Step } from './rounds.js';

const stepSchema = roundSchema.shape.steps.element;

/** `arbiter` did the same as `any`, because a minority takes nodes of each tier anyway. */
const aimSchema = z
  .enum([...stepSchema.shape.at.options, 'arbiter'])
  .transform((aim) => (aim === 'arbiter' ? 'any' : aim));

const flag = z.boolean().exactOptional();

/** Each load was once a flag of its own. No step had two of them. */
const storedStepSchema = stepSchema
  .extend({ at: aimSchema, beside: aimSchema.exactOptional() })
  .extend({ standby: flag, onlyReads: flag, writesAtSuccessor: flag, idle: flag })
  .transform(({ standby, onlyReads, writesAtSuccessor, idle, ...step }): Step => {
    const flags: readonly [LoadName, boolean | undefined][] = [
      ['standby', standby],
      ['only-reads', onlyReads],
      ['writes-at-successor', writesAtSuccessor],
      ['idle', idle],
    ];
    const [load] = flags.find(([, isSet]) => isSet === true) ?? [];
    return load === undefined ? step : { ...step, load };
  });

/** The rounds in plan.json of any version. A burst was once a flag of the round. */
export const roundsSchema = z.array(
  roundSchema
    .extend({ steps: z.array(storedStepSchema), burst: z.literal(true).exactOptional() })
    .transform(({ burst, ...round }): Round => (burst === true ? withBurst(round) : round)),
);
