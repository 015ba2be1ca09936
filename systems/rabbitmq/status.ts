import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Endpoint, Node, NodeStatus } from '../../src/internal.js';
import { QUEUE } from './rabbitmq-client.js';

/** How long the queue's Raft server has to answer, in milliseconds. It may be busy recovering its log. */
const RAFT_MS = 200;

/** Returns the Erlang expression for a queue's name. */
export function queueResource(vhost: string, queue: string): string {
  const binary = (name: string): string => `<<${Buffer.from(name).join(',')}>>`;
  return `rabbit_misc:r(${binary(vhost)}, queue, ${binary(queue)})`;
}

/**
 * Returns Erlang code that answers each connection to the socket `Listener` with the number of running members, the
 * queue's leader and, for a quorum queue, the role, term and commit index of its Raft server. It ends after `idleMs`
 * without a connection. The CLI takes too long to be polled, and the management plugin waits for partitioned nodes.
 * Ra's metrics are refreshed only every few seconds, whereas `sys:get_state` gives role and term of the same moment.
 */
export function statusLoop(resource: string, idleMs: number | 'infinity'): string {
  return `
    Raft = fun(Name) ->
      {Role, Data} = sys:get_state(Name, ${RAFT_MS}),
      [State] = [Field || #{current_term := _} = Field <- tuple_to_list(Data)],
      #{current_term := Term, commit_index := Commit} = State,
      Leader = case {Role, maps:get(leader_id, State, undefined)} of
        {leader, _} -> node();
        {follower, {_, Other}} when Other =/= node() -> Other;
        _ -> none
      end,
      io_lib:format(" ~s ~s ~b ~b", [Leader, Role, Term, Commit])
    end,
    View = fun() ->
      {ok, Queue} = rabbit_amqqueue:lookup(${resource}),
      case amqqueue:get_pid(Queue) of
        {Name, _} -> Raft(Name);
        Pid -> [" ", atom_to_list(node(Pid))]
      end
    end,
    (fun Serve() ->
      case gen_tcp:accept(Listener, ${idleMs}) of
        {ok, Socket} ->
          catch gen_tcp:send(Socket, integer_to_list(length(mnesia:system_info(running_db_nodes)))),
          catch gen_tcp:send(Socket, View()),
          gen_tcp:close(Socket),
          Serve();
        {error, Why} when Why =:= timeout; Why =:= closed -> gen_tcp:close(Listener);
        _ -> Serve()
      end
    end)()`;
}

/** Returns Erlang code that serves the status port of a node that faultline starts. */
export function statusServer(node: Node): string {
  return `spawn(fun() ->
    {ok, Listener} = gen_tcp:listen(${node.listen('status').port}, [{reuseaddr, true}, {active, false}]),
    ${statusLoop(queueResource('/', QUEUE), 'infinity')}
  end)`.replaceAll(/\s+/g, ' ');
}

/** Reads a node's view of the cluster. Rejects if the node has not booted or does not respond. */
export function statusOf(node: Node, signal: AbortSignal): Promise<NodeStatus> {
  return statusAt(node.endpoint('status'), (erlangName) => erlangName.split('@')[1], signal);
}

/** Reads a status port. `nodeOf` finds the node with an Erlang name, such as `rabbit@n1`. */
export async function statusAt(
  endpoint: Endpoint,
  nodeOf: (erlangName: string) => string | undefined,
  signal: AbortSignal,
): Promise<NodeStatus> {
  const answer = await text(connect({ ...endpoint, signal }));
  if (answer === '') throw new Error('the status port closed the connection without an answer');
  const [members, erlangName = '', role, term, commit] = answer.split(' ');
  const leader = nodeOf(erlangName);
  return {
    gauges: { members: Number(members), ...(commit === undefined ? {} : { commit: Number(commit) }) },
    ...(leader === undefined ? {} : { leader }),
    ...(role === undefined || term === undefined ? {} : { role: role.replace('pre_vote', 'pre-candidate'), term }),
  };
}
