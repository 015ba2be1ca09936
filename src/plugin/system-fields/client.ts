import { z } from 'zod';
import type { OptionDefaults } from '../system-options.js';
import { METHOD, TEXTS } from '../shapes.js';
import { flag, value } from './field.js';

const CLIENT = z.looseObject({ open: METHOD, setupMs: z.number().positive().or(z.literal(Infinity)).optional() });
const OPTIONS = z.custom((options) => typeof options === 'object' && options !== null, 'expected an object');

/** How clients talk to the system, and what they can ask. */
export const clientFields = <Options, ClientAdapter>() => ({
  /** An object with [the fields below](#client). */
  client: value<ClientAdapter>(CLIENT, '{ connect, operations }', {
    hint: 'Describe how clients talk to the system with client: defineClient({ connect, operations }).',
  }),
  /** The workloads that the client supports. The first is the default. */
  workloads: value<readonly string[]>(TEXTS.min(1), "['register', 'set']", {
    hint: 'List the supported workloads, as in workloads: ["register"]. Run faultline reference to see them all.',
  }),
  /** Further workloads, which run only if `--workload` names them. They take no turns and are not part of `all`. */
  workloadsIfNamed: value<readonly string[]>(TEXTS, "['bank']"),
  /**
   * The options that `-o fsync=false` can set, with their defaults, or a zod schema that rejects unknown options. An
   * array lists the allowed values, of which the first is the default. Read them from `run.systemOptions`.
   */
  options: value<z.ZodType<Options> | OptionDefaults<Options>, z.ZodType<Options>>(
    OPTIONS,
    "{ fsync: true, reads: ['quorum', 'local'] }",
  ),
  /**
   * Says that the client reports all its errors. A violation then counts even if [faultline cannot check
   * that](../guide/your-own-system.md#the-trial-before-the-load). Wrong answers in the trial and malformed ones in
   * the load are blamed on the server too.
   */
  trustClient: flag(true),
});
