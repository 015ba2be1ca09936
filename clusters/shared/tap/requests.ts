/** What the controller and the agent of a database say to each other about its statements. */
import { z } from 'zod';
import { PROTOCOLS } from '../../../src/internal.js';
import { DONE, request } from '../helpers/requests.js';

const address = z.ipv4().or(z.ipv6());
const values = z.array(z.string().nullable()).readonly();

const tapSetupSchema = z.object({
  /** The name of its service. */
  database: z.string(),
  protocol: z.enum(PROTOCOLS),
  addresses: z.array(address),
  port: z.int().min(1).max(65_535),
  endsTls: z.boolean(),
  /** Only their connections go through the proxy. A pool has no `node`, because the statements are not its own. */
  clients: z.array(z.object({ address, service: z.string(), node: z.string().exactOptional() })),
});
export type TapSetup = z.infer<typeof tapSetupSchema>;

export const TAP_REQUESTS = {
  /** Puts a proxy in front of the node's database, for as long as the agent lives. */
  tap: request(tapSetupSchema.shape, DONE),
  tapObstacles: request({}, z.array(z.string()).readonly()),
  /** From now on, each statement and each reply is an event, and waits for `release`. */
  watchStatements: request({}, DONE),
  /** Releases all that still waits. */
  unwatchStatements: request({}, DONE),
  release: request(
    { step: z.enum(['sent', 'answered']), statementId: z.string(), fate: z.enum(['pass', 'cut']) },
    DONE,
  ),
};

const statement = z.object({
  id: z.string(),
  connection: z.string(),
  database: z.string(),
  protocol: z.enum(PROTOCOLS),
  node: z.string().exactOptional(),
  text: z.string(),
  values,
});

const reply = z.object({
  rows: z.number().exactOptional(),
  values: values.exactOptional(),
  error: z.object({ code: z.string(), message: z.string() }).exactOptional(),
  inTransaction: z.boolean(),
});

/** These events may contain secrets, and are never logged. */
export const tapEventSchema = z.discriminatedUnion('step', [
  z.object({ event: z.literal('tap'), step: z.literal('sent'), statement }),
  z.object({ event: z.literal('tap'), step: z.literal('answered'), statementId: z.string(), reply }),
]);
export type TapEvent = z.infer<typeof tapEventSchema>;
