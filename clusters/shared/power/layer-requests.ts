import { z } from 'zod';
import { filePointSchema, UPDATE_STEPS } from '../../../src/internal.js';
import { DONE, maybe, request } from '../helpers/requests.js';

const step = z.object({ step: z.enum(UPDATE_STEPS), path: z.string(), to: z.string().optional() });
const steps = z.array(step).readonly();
const numbers = z.array(z.int()).readonly();
const file = z.object({
  path: z.string(),
  writes: z.int(),
  bytes: z.int(),
  syncedAgoMs: z.number().optional(),
  changedAgoMs: z.number().optional(),
  numbers: numbers.optional(),
  isTorn: z.boolean().optional(),
  zeros: z.int().optional(),
  renamedFrom: z.string().optional(),
  size: z.int().optional(),
});
const durableFile = z.object({ path: z.string(), agoMs: z.number(), numbers, wasSynced: z.boolean().optional() });
const loss = z.object({
  files: z.array(file).readonly(),
  fileCount: z.int(),
  names: steps,
  nameCount: z.int(),
  namesAgoMs: z.number().optional(),
  idleMs: z.record(z.string(), z.number()).optional(),
  durable: z.array(durableFile).readonly().optional(),
  delays: z.object({ beforeMs: z.number(), afterMs: z.number() }).optional(),
  truncated: steps,
  spared: steps,
  heldSync: z.string().optional(),
  keptLastWrite: z.string().optional(),
  hasData: z.boolean(),
});
const points = z.array(filePointSchema).readonly();
const trap = z.object({
  only: points.optional(),
  except: points,
  exceptFiles: z.array(z.string()).readonly().optional(),
  hasSyncs: z.boolean(),
  takesEmpty: z.boolean(),
  steps: z.array(filePointSchema.shape.step).readonly().optional(),
  fails: z.boolean().optional(),
});

/** The time for a request, which is long enough to take back thousands of files on a busy machine. */
const REPLY_MS = 60_000;

/** The requests that the layer's program answers. They are the methods of `WriteCache`. */
export const LAYER_REQUESTS = {
  flush: request({}, DONE, REPLY_MS),
  freezeAfter: request(
    { steps: z.array(z.enum(UPDATE_STEPS)).readonly(), patienceMs: z.number(), onlyData: z.boolean().optional() },
    maybe(step),
    REPLY_MS,
  ),
  freezeBeforeSync: request({ skipped: z.int(), patienceMs: z.number() }, z.boolean(), REPLY_MS),
  setTrap: request({ trap: trap.optional() }, DONE, REPLY_MS),
  checkTrap: request({}, z.object({ held: filePointSchema.optional(), seen: points }), REPLY_MS),
  failHeld: request({}, z.boolean(), REPLY_MS),
  endError: request({ evicts: z.boolean() }, maybe(z.string()), REPLY_MS),
  watchRead: request({ path: z.string(), at: z.int().optional() }, DONE, REPLY_MS),
  wasRead: request({}, z.boolean(), REPLY_MS),
  cut: request(
    {
      seed: z.number().optional(),
      strict: z.boolean().optional(),
      zeros: z.boolean().optional(),
      sectors: z.boolean().optional(),
    },
    loss,
    REPLY_MS,
  ),
};
