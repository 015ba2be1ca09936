// A custom fault: the master is cut off for five seconds, or until another node has taken over if that takes longer.
//
//   npx faultline test --system redis --nodes 3 --workload set --time 10s \
//     --plugin examples/redis/cut-master.mjs --nemesis cut-master
import { defineNemesis, gen, grudgeFaults, grudgeRecord, isolateFirst, waitUntil } from 'faultline';

const OWNER = 'cut-master';

/** Waits for a master other than `former`. */
function nextMaster(run, former, timeoutMs, signal) {
  const look = async () => {
    const [master] = await run.system.primaries(run, signal);
    return master === former ? undefined : master;
  };
  return waitUntil('a master', look, { clock: run.clock, timeoutMs, intervalMs: 100, signal });
}

export default defineNemesis({
  name: OWNER,
  description: 'Cuts the master off until another node has taken over.',
  needs: ['links'],
  kinds: { master: 'The master is cut off from all others.' },
  // One long fault instead of the usual series of short ones.
  schedule: () => gen.concat(gen.sleep(1000), { f: 'start', value: null }, gen.sleep(5000), { f: 'stop', value: null }),
  start: async ({ order }, run, signal) => {
    const { net } = run.cluster;
    const master = await nextMaster(run, undefined, 10_000, signal);
    const grudge = isolateFirst([master, ...order.filter((name) => name !== master)]);
    await net.apply(OWNER, grudgeFaults(grudge, 'stall'));
    const stop = async (stopSignal) => {
      const next = await nextMaster(run, master, 30_000, stopSignal).catch(() => 'no node');
      const held = (await net.stats()).filter(({ cut, stalledChunks }) => cut && stalledChunks > 0).length;
      await net.clear(OWNER);
      return {
        effect: { observed: held > 0, evidence: `${held} links blocked traffic; ${next} took over` },
        healed: { observed: !net.faulty(), evidence: 'no link is cut' },
      };
    };
    return { targets: [master], grudge: grudgeRecord(grudge), stop };
  },
});
