import {
  heeding,
  labelOf,
  messageOf,
  whyUnreachable,
  type Node,
  type NodeStatus,
  type Run,
} from '../../src/internal.js';
import { isContainer, namespaceOf, refusal, withClients } from '../deployed.js';
import { accountOf } from './login.js';
import { queueResource, statusAt, statusLoop } from './status.js';

/** A listener ends after this time without a request, so that none outlives a run, however the run ends. */
const IDLE_MS = 30_000;
/** On a busy machine, the CLI can take more than half a minute. */
const EVAL_MS = 90_000;

/** Whether faultline can reach any port of the node. Elsewhere than at its container's address, it may be another's. */
export function isReachedDirectly(node: Node): boolean {
  return isContainer(node) && node.instance?.hosts().includes(node.endpoint('client').host) === true;
}

/** The status ports of a run's containers. `rabbitmqctl eval` opens each inside its broker, again after a restart. */
export class Listeners {
  /** The port of each node's listener, or the attempt to open one. */
  readonly #ports = new Map<Node, Promise<number>>();
  readonly #byErlangName = new Map<string, string>();

  constructor(
    private readonly run: Run,
    private readonly idleMs = IDLE_MS,
  ) {}

  /** Opens all listeners. Throws a usage error if a container does not allow it. */
  async open(signal: AbortSignal): Promise<void> {
    const opened = withClients(this.run.cluster.nodes).map((node) =>
      this.#portOf(node).catch((error: unknown) => {
        throw refusal(
          `cannot ask ${labelOf(node)} for its role, which steered elections need: ${messageOf(error)}`,
          'Make rabbitmqctl work in the container, or export status from a client file.',
        );
      }),
    );
    await heeding(signal, Promise.all(opened));
  }

  /** Rejects if the node does not respond. */
  async status(node: Node, signal: AbortSignal): Promise<NodeStatus> {
    const opening = this.#portOf(node);
    const endpoint = { host: node.endpoint('client').host, port: await heeding(signal, opening) };
    try {
      const { gauges, ...status } = await statusAt(endpoint, (name) => this.#byErlangName.get(name), signal);
      // The number of members is Mnesia's, which newer brokers do not use.
      const commit = gauges?.['commit'];
      return commit === undefined ? status : { ...status, gauges: { commit } };
    } catch (error) {
      const isGone = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
      if (isGone && this.#ports.get(node) === opening) this.#ports.delete(node);
      throw error;
    }
  }

  #portOf(node: Node): Promise<number> {
    const known = this.#ports.get(node);
    if (known !== undefined) return known;
    const opening = this.#listen(node);
    this.#ports.set(node, opening);
    opening.catch(() => this.#ports.delete(node));
    return opening;
  }

  async #listen(node: Node): Promise<number> {
    const client = node.endpoint('client');
    // The CLI needs about a second of processor time, which would slow a broker that is starting.
    const why = await whyUnreachable(client);
    if (why !== undefined) throw new Error(why);
    const resource = queueResource((await accountOf(node)).vhost, namespaceOf(this.run));
    const code = `Caller = self(),
      spawn(fun() ->
        {ok, Address} = inet:parse_address("${client.host}"),
        {ok, Listener} = gen_tcp:listen(0, [{ip, Address}, {active, false}]),
        Caller ! {listening, inet:port(Listener)},
        ${statusLoop(resource, this.idleMs)}
      end),
      receive {listening, {ok, Port}} -> {node(), Port} after 5000 -> cannot_listen end.`;
    const { stdout, stderr } = await node
      .exec(['rabbitmqctl', 'eval', code], { timeoutMs: EVAL_MS })
      .catch((cause: unknown) => {
        throw new Error(messageOf(cause).replace(` ${code}`, ''), { cause });
      });
    const [, name, port] = /\{'?([^\s',]+@[^\s',]+)'?,\s*(\d+)\}/.exec(stdout) ?? [];
    if (name === undefined) throw new Error(`rabbitmqctl eval answered "${(stderr + stdout).trim().split('\n')[0]}"`);
    this.#byErlangName.set(name, node.name);
    return Number(port);
  }
}
