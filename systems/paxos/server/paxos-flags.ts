import { z } from 'zod';
import type { Endpoint } from '../../../src/internal.js';
import { compiledWhenHot } from '../../shared/compiled.js';
import { SERVER_EXIT, ServerError } from '../../shared/failure.js';
import { addressOf, checkFlags, NODE_FLAGS, readFlags } from '../../shared/flags.js';
import type { LogLevel } from '../../shared/log.js';
import { PAXOS_BUGS } from '../bugs.js';
import { configProblem, CORE_BUGS, READ_MODES, type CoreConfig, type NodeId } from '../core/index.js';

/** The parsed command line. */
export interface ServerOptions {
  readonly id: NodeId;
  readonly cluster: string;
  readonly client: Endpoint;
  readonly peer: Endpoint;
  /** The addresses at which this node reaches its peers. */
  readonly peers: ReadonlyMap<NodeId, Endpoint>;
  /** Named addresses. The same name may resolve differently on each node. */
  readonly places: ReadonlyMap<string, Endpoint>;
  readonly data: string;
  /** The folder for a copy of the data that would survive a power failure, if any. */
  readonly durableCopy: string | undefined;
  readonly logLevel: LogLevel;
  readonly sync: boolean;
  readonly exitWithStdin: boolean;
  /** All enabled bugs. The core's bugs also appear in `core`. */
  readonly bugs: readonly string[];
  readonly core: Omit<CoreConfig, 'seed'>;
}

const FLAGS = {
  ...NODE_FLAGS,
  cluster: { type: 'string', default: 'paxos' },
  places: { type: 'string', default: '' },
  voters: { type: 'string' },
  q1: { type: 'string' },
  q2: { type: 'string' },
  reads: { type: 'string', default: 'log' },
  'lease-ms': { type: 'string' },
  'clock-error': { type: 'string', default: '0.01' },
  'heartbeat-ms': { type: 'string', default: '50' },
  'election-timeout-ms': { type: 'string', default: '500' },
  'request-timeout-ms': { type: 'string', default: '1000' },
  'max-in-flight': { type: 'string', default: '4096' },
  'max-pipeline': { type: 'string', default: '256' },
  'snapshot-every': { type: 'string', default: '10000' },
  'log-level': { type: 'string', default: 'info' },
  'no-stable-leader': { type: 'boolean', default: false },
  'no-sync': { type: 'boolean', default: false },
} as const;

export const USAGE = `usage: paxos-server --client HOST:PORT --peer HOST:PORT --peers ID=HOST:PORT,... --data DIR
       paxos-server init --id N [--cluster NAME] --data DIR     initialize a new node's folder (run once)
  --id N                    this node's ID, starting at 1 (default: read from --data)
  --cluster NAME            cluster name; peers from other clusters are rejected (default: paxos)
  --client HOST:PORT        address to listen on for HTTP clients
  --peer HOST:PORT          address to listen on for peers
  --peers ID=HOST:PORT,...  the other nodes, by address or by a name from --places; omit for a single node
  --places NAME=HOST:PORT,...
                            names for addresses, including those of members added later
  --voters N,N,...          initial members, identical on all nodes (default: this node and --peers);
                            add other nodes with POST /members
  --data DIR                this node's data folder
  --q1 N, --q2 N            quorum sizes for phases 1 and 2 (default: majorities);
                            q1 + q2 must exceed the number of nodes
  --reads MODE              default read mode: log, read-index, lease, quorum or stale (default: log)
  --lease-ms N              leader lease, during which no other node can be elected (default: the election timeout);
                            with 0, lease reads use read-index
  --clock-error R           maximum clock drift to tolerate (default: 0.01)
  --heartbeat-ms N          interval between heartbeats (default: 50)
  --election-timeout-ms N   minimum time without a leader before campaigning (default: 500)
  --request-timeout-ms N    time before a request is answered with "unknown" (default: 1000)
  --max-in-flight N         maximum pending requests (default: 4096)
  --max-pipeline N          maximum slots proposed but not yet chosen (default: 256)
  --snapshot-every N        take a snapshot and compact the log every N slots; 0 disables this (default: 10000)
  --no-stable-leader        let every node with requests campaign, so that proposers duel
  --bug NAME                enable a deliberate bug, for testing; repeatable
  --log-level LEVEL         debug, info, warn or error (default: info)
  --durable-copy DIR        keep a copy of the data that would survive a power failure, for testing
  --no-sync                 skip fsync, for benchmarks only; a power failure then loses acknowledged writes
  --exit-with-stdin         exit when standard input closes
`;

const whole = z.string().regex(/^\d+$/).transform(Number);
const address = z
  .string()
  .regex(/^.+:\d{1,5}$/)
  .transform((text): Endpoint => {
    const at = text.lastIndexOf(':');
    return { host: text.slice(0, at), port: Number(text.slice(at + 1)) };
  });
const schema = z.object({
  id: whole.optional(),
  cluster: z.string().min(1),
  client: address,
  peer: address,
  data: z.string().min(1),
  'durable-copy': z.string().min(1).optional(),
  q1: whole.optional(),
  q2: whole.optional(),
  reads: z.enum(READ_MODES),
  'lease-ms': whole.optional(),
  'clock-error': z
    .string()
    .regex(/^0(\.\d+)?$/)
    .transform(Number),
  'heartbeat-ms': whole,
  'election-timeout-ms': whole,
  'request-timeout-ms': whole,
  'max-in-flight': whole,
  'max-pipeline': whole,
  'snapshot-every': whole,
  bug: z.array(z.enum(PAXOS_BUGS.map(({ name }) => name))),
  'log-level': z.enum(['debug', 'info', 'warn', 'error']),
});

const flagsSchema = compiledWhenHot(schema);
const initSchema = schema.pick({ cluster: true, data: true }).extend({ id: whole });

/**
 * Parses the command line, or returns 'help' for --help. `nodeIn` reads the node ID from a data folder. Throws a
 * ServerError (usage) that names the invalid flag.
 */
export function parseOptions(argv: readonly string[], nodeIn: (data: string) => NodeId): ServerOptions | 'help' {
  const values = readFlags(argv, FLAGS);
  if (values.help === true) return 'help';
  const options = checkFlags(flagsSchema(), values);
  const id = options.id ?? nodeIn(options.data);
  const places = parsePlaces(values.places ?? '');
  const peers = parsePeers(values.peers ?? '', places);
  const nodes = (values.voters === undefined ? [id, ...peers.keys()] : parseVoters(values.voters)).sort(
    (a, b) => a - b,
  );
  const majority = Math.floor(nodes.length / 2) + 1;
  const core = {
    self: id,
    nodes,
    q1: options.q1 ?? majority,
    q2: options.q2 ?? majority,
    heartbeatMs: options['heartbeat-ms'],
    electionTimeoutMs: options['election-timeout-ms'],
    requestTimeoutMs: options['request-timeout-ms'],
    leaseMs: options['lease-ms'] ?? options['election-timeout-ms'],
    clockErrorRate: options['clock-error'],
    stableLeader: values['no-stable-leader'] !== true,
    reads: options.reads,
    maxInFlight: options['max-in-flight'],
    maxPipeline: options['max-pipeline'],
    snapshotEvery: options['snapshot-every'],
    bugs: new Set<string>(options.bug.filter((bug) => CORE_BUGS.some(({ name }) => name === bug))),
  };
  const problem = configProblem({ seed: 0, ...core });
  if (problem !== undefined) throw new ServerError(SERVER_EXIT.usage, problem);
  const { cluster, client, peer, data } = options;
  const sync = values['no-sync'] !== true && !options.bug.includes('skip-fsync');
  return {
    id,
    cluster,
    client,
    peer,
    peers,
    places,
    data,
    durableCopy: options['durable-copy'],
    logLevel: options['log-level'],
    sync,
    exitWithStdin: values['exit-with-stdin'] === true,
    bugs: options.bug,
    core,
  };
}

/** Parses the arguments of `init`. Throws ServerError (usage). */
export function parseInit(argv: readonly string[]): z.infer<typeof initSchema> {
  return checkFlags(initSchema, readFlags(argv, FLAGS));
}

function parsePeers(text: string, places: ReadonlyMap<string, Endpoint>): ReadonlyMap<NodeId, Endpoint> {
  return new Map(
    pairsOf(text).map(([id, at]) => {
      const address = at === undefined ? undefined : addressOf(at, places);
      if (address === undefined || !/^[1-9]\d*$/.test(id))
        throw new ServerError(
          SERVER_EXIT.usage,
          `--peers: "${id}${at === undefined ? '' : `=${at}`}" is not ` +
            'ID=HOST:PORT, or ID=NAME with a name from --places',
        );
      return [Number(id), address];
    }),
  );
}

function parsePlaces(text: string): ReadonlyMap<string, Endpoint> {
  return new Map(
    pairsOf(text).map(([name, at]) => {
      const address = at === undefined ? undefined : addressOf(at, new Map());
      if (address === undefined || name === '')
        throw new ServerError(
          SERVER_EXIT.usage,
          `--places: "${name}${at === undefined ? '' : `=${at}`}" is not NAME=HOST:PORT`,
        );
      return [name, address];
    }),
  );
}

function parseVoters(text: string): NodeId[] {
  const ids = text.split(',');
  const wrong = ids.find((id) => !/^[1-9]\d*$/.test(id));
  if (wrong !== undefined) throw new ServerError(SERVER_EXIT.usage, `--voters: "${wrong}" is not a valid node ID`);
  return ids.map(Number);
}

/** Splits a comma-separated list, and then each item at its first equals sign. */
function pairsOf(text: string): readonly (readonly [name: string, value: string | undefined])[] {
  return text
    .split(',')
    .filter((each) => each !== '')
    .map((part) => {
      const at = part.indexOf('=');
      return at < 0 ? [part, undefined] : [part.slice(0, at), part.slice(at + 1)];
    });
}
