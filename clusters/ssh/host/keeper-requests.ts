import { z } from 'zod';
import { STOP_SIGNALS } from '../../../src/internal.js';
import { FILE_REQUESTS } from '../../shared/disks/remote-files.js';
import { LINK_REQUESTS, packetTrialSchema } from '../../shared/helpers/agent-requests.js';
import type { HelperClient } from '../../shared/helpers/helper-client.js';
import { DONE, maybe, request } from '../../shared/helpers/requests.js';

/** The keeper's configuration. Paths refer to the host. */
export const keeperConfigSchema = z.object({
  runId: z.string(),
  node: z.string().regex(/^n\d+$/),
  index: z.int().min(0),
  /** The run's folder on this host. It holds all files of the run and is removed at the end. */
  folder: z.string().regex(/\/\.?faultline-[A-Za-z0-9_-]+$/),
  /** Ports of the node's program, by name. */
  ports: z.record(z.string(), z.int()),
  /** Whether the run uses link faults, whose agent needs root. */
  links: z.boolean(),
  /** Whether programs get a clock of their own. */
  clock: z.boolean(),
  /** How long the controller may be silent before the keeper cleans up. */
  silenceMs: z.int().positive(),
  /** The address that peers use. It identifies the network device. */
  address: z.string(),
});
export type KeeperConfig = z.infer<typeof keeperConfigSchema>;

const argv = z.tuple([z.string()]).rest(z.string()).readonly();
const program = z.object({
  argv,
  env: z.record(z.string(), z.string()).exactOptional(),
  cwd: z.string().exactOptional(),
  stopSignal: z.enum(STOP_SIGNALS).exactOptional(),
  logFile: z.string(),
});

const programEnd = z.object({ code: z.number().nullable(), signal: z.string().nullable(), tail: z.string() });
const execResult = z.object({ exitCode: z.number(), stdout: z.string(), stderr: z.string() });
const clockSetting = z.union([z.object({ offsetMs: z.number() }), z.object({ rate: z.number() })]);

/** The timeout for signals and starts, which allows for a busy host. */
export const SLOW_MS = 30_000;

/** Requests to the keeper on a host. It compresses the bytes of `read`: databases preallocate files full of zeros. */
export const KEEPER_REQUESTS = {
  ...LINK_REQUESTS,
  ...FILE_REQUESTS,
  start: request({ program }, DONE, SLOW_MS),
  restart: request({ mayEnd: z.boolean() }, DONE, SLOW_MS),
  signal: request({ signal: z.enum(['SIGKILL', 'SIGTERM', 'SIGSTOP', 'SIGCONT']) }, DONE, SLOW_MS),
  state: request({}, z.enum(['running', 'paused', 'stopped']), SLOW_MS),
  lastEnd: request({}, maybe(programEnd), SLOW_MS),
  /** Each death becomes a `child-death` event. */
  watchChildren: request({ setupMs: z.number(), includesForks: z.boolean() }, DONE, SLOW_MS),
  expectEnd: request({ expected: z.boolean() }, DONE, SLOW_MS),
  exec: request({ argv, timeoutMs: z.number().positive(), input: z.string().exactOptional() }, execResult),
  wipe: request({}, DONE),
  setClock: request({ setting: clockSetting }, DONE, SLOW_MS),
  programWallMs: request({}, maybe(z.number()), SLOW_MS),
  seenClocks: request({}, z.record(z.string(), z.string()), SLOW_MS),
  /** Slows fsync down or, without a delay, makes it fail. Answers with the number that `endSync` takes. */
  strainSync: request({ delayMs: z.number().positive().nullable() }, z.number(), SLOW_MS),
  endSync: request(
    { strain: z.int() },
    z.object({ observed: z.boolean(), evidence: z.string(), files: z.array(z.string()).readonly().exactOptional() }),
    SLOW_MS,
  ),
  /** Heals every link and kills every program permanently, but keeps the files. */
  quiet: request({}, DONE, SLOW_MS),
  /** Removes the run's folder and stops the keeper. */
  leave: request({}, DONE, SLOW_MS),
};
export type KeeperClient = HelperClient<typeof KEEPER_REQUESTS>;

const support = z.union([
  z.object({ ok: z.literal(true), by: z.string(), libcOnly: z.string().exactOptional() }),
  z.object({ ok: z.literal(false), why: z.string(), remedy: z.string().exactOptional() }),
]);

/** The result of probing a host. */
export const hostFactsSchema = z.object({
  system: z.string(),
  memoryBytes: z.number(),
  processors: z.number(),
  nft: support,
  duplicate: support,
  rawSockets: support,
  packets: packetTrialSchema,
  clock: support,
  tracer: support,
  /** The start of a free range of ports, if one was requested and found. */
  firstPort: z.int().nullable(),
  /** The requested port numbers on which the user cannot listen. */
  takenPorts: z.array(z.int()),
  /** Equal for two hosts only if they share their addresses and ports. Null if the host does not reveal it. */
  networkId: z.string().nullable(),
});
export type HostFacts = z.infer<typeof hostFactsSchema>;
