import type { Client } from '../client.js';
import type { MemberCalls } from '../known-database.js';
import type { System } from '../system.js';
import { MemberChanges } from './changes.js';

const NOT_JOINED = { code: 'not-joined', message: 'faultline has emptied this node, and it has not joined yet' };

/** Lets a system change its members. Until an emptied node has joined, its answers do not count as the system's. */
export function withMembers(system: System, calls: MemberCalls): System {
  const members = new MemberChanges(calls);
  const { client } = system;
  const status = system.status?.bind(system);
  const primaries = system.primaries?.bind(system);
  return {
    ...system,
    members,
    capabilities: [...(system.capabilities ?? []), 'membership'],
    ...(status && {
      status: async (node, run, signal) => (members.isEmptied(node) ? undefined : status(node, run, signal)),
    }),
    ...(primaries && {
      primaries: async (run, signal) => {
        const emptied = run.cluster.nodes.filter((node) => members.isEmptied(node)).map(({ name }) => name);
        return (await primaries(run, signal)).filter((name) => !emptied.includes(name));
      },
    }),
    client: {
      ...client,
      open: async (context, run, signal) => {
        const isEmptied = (name = context.node.name): boolean =>
          run.cluster.nodes.some((node) => node.name === name && members.isEmptied(node));
        return avoiding(await client.open(context, run, signal), isEmptied);
      },
    },
  };
}

/** Without a name, `isEmptied` is about the client's own node. */
function avoiding(client: Client, isEmptied: (node?: string) => boolean): Client {
  return {
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    invoke: async (call, signal) => {
      if (isEmptied()) return { type: 'fail', error: NOT_JOINED };
      const outcome = await client.invoke(call, signal);
      return isEmptied(outcome.node) ? { type: 'info', error: NOT_JOINED } : outcome;
    },
  };
}
