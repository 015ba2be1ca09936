// A fault of one's own: the master is cut off for five seconds, or until another node has taken over if that takes
// longer. npx faultline test --system redis --nodes 3 --workload set --plugin examples/redis/cut-master.mjs --nemesis
// cut-master --time 10s
import { defineNemesis, gen, grudgeFaults, grudgeRecord, isolateFirst, waitUntil } from 'faultline';

const OWNER = 'cut-master';

export default defineNemesis({
  name: OWNER,
  description: 'Cuts the master off until another node has taken over.',
  needs: ['links'],
  kinds: { master: 'The master is cut off from all others.' },
  create: (run) => {
    const { net, nodes } = run.cluster;
    let fault;
    const leader = async (signal) => (await run.system.primaries(run, signal))[0];

    const start = async (signal) => {
      const master = await waitUntil('a master', () => leader(signal), { clock: run.clock, timeoutMs: 10_000, signal });
      const grudge = isolateFirst([master, ...nodes.map(({ name }) => name).filter((name) => name !== master)]);
      fault = { kind: 'master', targets: [master], grudge: grudgeRecord(grudge) };
      await net.apply(OWNER, grudgeFaults(grudge, 'stall'));
      return fault;
    };
    const stop = async (signal) => {
      if (fault === undefined)
        return {
          kind: 'master',
          targets: [],
          effect: { observed: false, evidence: 'nobody was cut off' },
          healed: { observed: true, evidence: 'no link is cut' },
        };
      const [master] = fault.targets;
      const successor = async () => [await leader(signal)].find((name) => name !== undefined && name !== master);
      const next = await waitUntil('another master', successor, {
        clock: run.clock,
        timeoutMs: 30_000,
        intervalMs: 100,
        signal,
      }).catch(() => undefined);
      const held = (await net.stats()).filter(({ cut, stalledChunks }) => cut && stalledChunks > 0).length;
      await net.clear(OWNER);
      const end = {
        ...fault,
        effect: { observed: held > 0, evidence: `${held} links held what was sent; ${next ?? 'nobody'} took over` },
        healed: { observed: !net.faulty(), evidence: 'no link is cut' },
      };
      fault = undefined;
      return end;
    };
    return {
      generator: () =>
        gen.concat(gen.sleep(1000), { f: 'start', value: null }, gen.sleep(5000), { f: 'stop', value: null }),
      invoke: (call, signal) => (call.f === 'start' ? start(signal) : stop(signal)),
      heal: async (signal) => (fault === undefined ? [] : [await stop(signal)]),
    };
  },
});
