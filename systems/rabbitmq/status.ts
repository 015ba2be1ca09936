import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Node, NodeStatus } from '../../src/index.js';
import { QUEUE } from './rabbitmq-client.js';

/** How long the queue's Raft server has to answer, in milliseconds. It may be busy recovering its log. */
const RAFT_MS = 200;

/**
 * Returns Erlang code that answers each connection to the status port with the number of running members, the queue's
 * leader and, for a quorum queue, the role, term and commit index of its Raft server. The CLI takes too long to be
 * polled, and the management plugin waits for partitioned nodes. Ra's metrics are refreshed only every few seconds,
 * whereas `sys:get_state` gives the role and the term of the same moment.
 */
export function statusServer(node: Node): string {
  return `spawn(fun() ->
    {ok, Listener} = gen_tcp:listen(${node.listen('status').port}, [{reuseaddr, true}, {active, false}]),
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
      {ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"${QUEUE}">>)),
      case amqqueue:get_pid(Queue) of
        {Name, _} -> Raft(Name);
        Pid -> [" ", atom_to_list(node(Pid))]
      end
    end,
    (fun Serve() ->
      catch begin
        {ok, Socket} = gen_tcp:accept(Listener),
        catch gen_tcp:send(Socket, integer_to_list(length(mnesia:system_info(running_db_nodes)))),
        catch gen_tcp:send(Socket, View()),
        gen_tcp:close(Socket)
      end,
      Serve()
    end)()
  end)`.replaceAll(/\s+/g, ' ');
}

/** Reads a node's view of the cluster. Rejects if the node has not booted or does not respond. */
export async function statusOf(node: Node, signal: AbortSignal): Promise<NodeStatus> {
  const answer = await text(connect({ ...node.endpoint('status'), signal }));
  if (answer === '') throw new Error('the status port closed the connection without an answer');
  const [members, leaderNode = '', role, term, commit] = answer.split(' ');
  const [, leader] = leaderNode.split('@');
  return {
    gauges: { members: Number(members), ...(commit === undefined ? {} : { commit: Number(commit) }) },
    ...(leader === undefined ? {} : { leader }),
    ...(role === undefined || term === undefined ? {} : { role: role.replace('pre_vote', 'pre-candidate'), term }),
  };
}
