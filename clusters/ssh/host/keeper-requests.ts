import { z } from 'zod';
import { STOP_SIGNALS } from '../../../src/index.js';

/**
 * What the controller and the keeper on a host say to each other: lines of JSON as with the agent in a container
 * (clusters/shared/agent/protocol.ts), whose requests about links the keeper hands on.
 */

/** How the keeper was told what it is to do. Paths are the host's own. */
export const keeperConfigSchema = z.object({
  runId: z.string(),
  node: z.string().regex(/^n\d+$/),
  index: z.int().min(0),
  /** The run's folder on this host: all that is made here lies below it, and it is removed at the end. */
  folder: z.string().regex(/\/\.?faultline-[A-Za-z0-9_-]+$/),
  /** Ports of the node's program, by name. */
  ports: z.record(z.string(), z.int()),
  /** Whether faults of links will be asked for: their agent needs root. */
  links: z.boolean(),
  /** Whether programs get a clock of their own. */
  clock: z.boolean(),
  /** Without a word of the controller for so long everything is undone. */
  silenceMs: z.int().positive(),
  /** The address that peers use, by which the network device is found. */
  address: z.string(),
});
export type KeeperConfig = z.infer<typeof keeperConfigSchema>;

const argv = z.tuple([z.string()]).rest(z.string());
const program = z.object({
  argv,
  env: z.record(z.string(), z.string()).exactOptional(),
  cwd: z.string().exactOptional(),
  stopSignal: z.enum(STOP_SIGNALS).exactOptional(),
  logFile: z.string(),
});

/** Requests about the node itself. */
export const nodeRequestSchema = z.discriminatedUnion('op', [
  z.object({ op: z.literal('start'), program }),
  z.object({ op: z.literal('restart'), mayEnd: z.boolean() }),
  z.object({ op: z.literal('signal'), signal: z.enum(['SIGKILL', 'SIGTERM', 'SIGSTOP', 'SIGCONT']) }),
  z.object({ op: z.literal('state') }),
  z.object({ op: z.literal('lastEnd') }),
  z.object({ op: z.literal('expectEnd'), expected: z.boolean() }),
  z.object({ op: z.literal('exec'), argv, timeoutMs: z.number().positive(), input: z.string().exactOptional() }),
  z.object({ op: z.literal('wipe') }),
  z.object({
    op: z.literal('setClock'),
    setting: z.union([z.object({ offsetMs: z.number() }), z.object({ rate: z.number() })]),
  }),
  /** What the program is told that the time is, or null if a command is told the same. */
  z.object({ op: z.literal('programWallMs') }),
  z.object({ op: z.literal('list') }),
  /** Gives the bytes compressed, in Base64: databases put aside files of many zeros. */
  z.object({
    op: z.literal('read'),
    path: z.string(),
    at: z.int().min(0).exactOptional(),
    length: z.int().min(0).exactOptional(),
  }),
  z.object({ op: z.literal('patch'), path: z.string(), at: z.int().min(0), base64: z.string() }),
  z.object({ op: z.literal('truncate'), path: z.string(), length: z.int().min(0) }),
  z.object({ op: z.literal('rename'), from: z.string(), to: z.string() }),
  z.object({ op: z.literal('replace'), from: z.string(), to: z.string(), keep: z.array(z.string()) }),
  /** Slow fsync, or with no delay failing ones, until `endSync`. */
  z.object({ op: z.literal('strainSync'), delayMs: z.number().positive().nullable() }),
  z.object({ op: z.literal('endSync'), strain: z.int() }),
  /** Opens every link and ends every program, for good; files stay. */
  z.object({ op: z.literal('quiet') }),
  /** Removes the folder and ends. */
  z.object({ op: z.literal('leave') }),
]);
export type NodeRequest = z.infer<typeof nodeRequestSchema>;

export const endSchema = z.object({ code: z.number().nullable(), signal: z.string().nullable(), tail: z.string() });

const support = z.union([
  z.object({ ok: z.literal(true), by: z.string() }),
  z.object({ ok: z.literal(false), why: z.string(), remedy: z.string().exactOptional() }),
]);

/** What a host says of itself. */
export const hostFactsSchema = z.object({
  system: z.string(),
  memoryBytes: z.number(),
  processors: z.number(),
  nft: support,
  duplicate: support,
  packets: z.union([z.object({ by: z.enum(['netem', 'nfqueue']) }), z.object({ why: z.string() })]),
  clock: support,
  tracer: support,
  /** Of a row of free ports, if one was asked for and there is one. */
  firstPort: z.int().nullable(),
});
export type HostFacts = z.infer<typeof hostFactsSchema>;
