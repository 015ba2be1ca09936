// A node of the sharded store, as a program for faultline's `Machine`. A node that is in no shard is a gateway.
import { Coordinator } from './coordinator.mjs';
import { Layout } from './layout.mjs';
import { Replica } from './replica.mjs';
import { Router } from './router.mjs';

export function runNode(machine, { storageNodes, dataDir, options }) {
  const layout = new Layout(storageNodes, options.shards);
  const bugsOf = (shard) => new Set(['all', shard].includes(options.buggy) ? options.bugs : []);
  const router = new Router(machine, layout, send);
  const coordinator = new Coordinator(router, layout, bugsOf);
  const ownShards = layout.shards.filter((shard) => layout.membersOf(shard).includes(machine.node));
  const replicaOf = (shard) => new Replica({ machine, shard, layout, router, dataDir, bugs: bugsOf(shard) });
  const replicas = new Map(ownShards.map((shard) => [shard, replicaOf(shard)]));

  function send(to, message) {
    if (to === machine.node) machine.soon(() => receive(to, message));
    else machine.send(to, message);
  }

  function receive(from, message) {
    if (message.type === 'reply') router.receive(message);
    else if (message.type === 'request') void reply(from, message);
    else replicas.get(message.shard).raft.receive(from, message);
  }

  async function reply(to, { number, shard, request }) {
    send(to, { type: 'reply', number, ...(await replicas.get(shard).answer(request)) });
  }

  const routes = {
    '/status': async () => Object.fromEntries(ownShards.map((shard) => [shard, replicas.get(shard).status()])),
    '/transact': (transaction, signal) => coordinator.transact(transaction, signal),
    '/move': (draw) => coordinator.move(draw),
  };
  machine.receive(receive);
  // faultline's simulation gives no signal, so there a node never notices that a client has disconnected.
  machine.serve(({ path, body, signal }, answer) => {
    void routes[path](body, signal).then((body) => answer({ status: 200, body }));
  });
}
