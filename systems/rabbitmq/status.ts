import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Node, NodeStatus } from '../../src/index.js';
import { QUEUE } from './rabbitmq-client.js';

/**
 * Returns Erlang code that answers each connection to the status port with the number of running members and the
 * queue's leader. The CLI takes too long to be polled, and the management plugin waits for partitioned nodes.
 */
export function statusServer(node: Node): string {
  return `spawn(fun() ->
    {ok, Listener} = gen_tcp:listen(${node.listen('status').port}, [{reuseaddr, true}, {active, false}]),
    Leader = fun() ->
      {ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"${QUEUE}">>)),
      case amqqueue:get_pid(Queue) of
        {Name, _} -> element(2, ra_leaderboard:lookup_leader(Name));
        Pid -> node(Pid)
      end
    end,
    (fun Serve() ->
      catch begin
        {ok, Socket} = gen_tcp:accept(Listener),
        catch gen_tcp:send(Socket, integer_to_list(length(mnesia:system_info(running_db_nodes)))),
        catch gen_tcp:send(Socket, [" ", atom_to_list(Leader())]),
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
  const [members, leader] = answer.split(' rabbit@');
  return { gauges: { members: Number(members) }, ...(leader === undefined ? {} : { leader }) };
}
