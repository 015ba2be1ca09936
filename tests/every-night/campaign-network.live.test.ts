// @module-tag heavy
import { describe, expect, it } from 'vitest';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { EXIT } from '../../src/internal.js';
import { Drill, sumsOf, type Started } from '../fixtures/campaign/drill.js';
import { Network, type Machine, type NetworkKind } from '../fixtures/campaign/network.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;

/** The first search has chunk 0 and a short chunk 1. The others have the short chunks 2 and 3. */
const ENTRIES = `
  - { name: divided, seed: 0, runs: 280, option: { careless: true } }
  - { name: careless, seed: 512, runs: 24, option: { careless: true } }
  - { name: careful, seed: 768, runs: 24 }
`;
/** The campaign is held late in chunk 0, so that it is soon free to take over another. */
const MIDDLES = '180,260,516,772';
const WAITING = /Waiting up to .* for the queue/;

/** A command on its own machine, and the chunk in whose middle it is held. */
type Member = Started & { readonly machine: Machine; readonly chunk: number };
type Faults = (drill: Drill, campaign: Member, workers: readonly [Member, Member]) => Promise<void>;

/** Starts a campaign and two workers, plays the faults, and compares the result with that of a run without a queue. */
async function expectSumsOfOneMachine(kind: NetworkKind, faults: Faults): Promise<void> {
  await using reference = await Drill.create(ENTRIES);
  await using drill = await Drill.create(ENTRIES);
  await using network = new Network(kind, drill.folder);
  const alone = reference.test('alone', '--keep-going');
  await network.start();
  const env = { FAULTLINE_QUEUE: network.url, FAULTLINE_WORKER_TIMEOUT: '10s', DRILL_MIDDLES: MIDDLES };
  const held = async (command: Started, machine: Machine): Promise<Member> => {
    return { ...command, machine, chunk: await drill.reaches(command, 0) };
  };
  const [home, first, second] = await Promise.all([network.addMachine(), network.addMachine(), network.addMachine()]);
  drill.order({ holdFrom: 0 });
  const campaign = await held(drill.test('campaign', '--keep-going', { machine: home, env }), home);
  const workers = await Promise.all([
    held(drill.worker('first', { machine: first, env }), first),
    held(drill.worker('second', { machine: second, env }), second),
  ]);
  workers.sort((a, b) => a.chunk - b.chunk);

  await faults(drill, campaign, workers);

  const sums = sumsOf(await campaign.ended);
  expect(sums, drill.story()).toEqual(sumsOf(await alone.ended));
  expect(sums).toMatchObject({ code: EXIT.invalid, entries: [{ runs: 280 }, { runs: 24 }, { runs: 24 }] });
  expect(drill.leaks()).toEqual([]);
}

const cutsAndKill: Faults = async (drill, campaign, [cut, killed]) => {
  // A worker ends its chunk but cannot deliver it, so the campaign takes that chunk over.
  const reconnectWorker = await cut.machine.cutOff(['requests', 'replies']);
  drill.order({ holdFrom: 3, alsoHold: { [campaign.name]: cut.chunk, [killed.name]: killed.chunk } });
  await drill.says(cut, WAITING);
  await drill.until('the campaign takes over', () => drill.visitorsOf(cut.chunk)[1]);

  // The other worker dies. The first returns with its stale answer, and goes on with other chunks.
  await killed.machine.kill();
  await reconnectWorker();
  await drill.says(cut, /The queue at \S+ is back/);
  await drill.reaches(cut, 3);

  // Now the campaign ends that chunk, and cannot deliver it either.
  const reconnectCampaign = await campaign.machine.cutOff(['requests', 'replies']);
  drill.order({});
  await drill.says(campaign, WAITING);
  await reconnectCampaign();
  await drill.until("the dead worker's chunk is taken over", () => drill.visitorsOf(killed.chunk)[1]);
};

/** Requests that were carried out seem to have failed, and are sent again. */
const lostReplies: Faults = async (drill, campaign, workers) => {
  const members = [campaign, ...workers];
  const reconnections = await Promise.all(members.map(({ machine }) => machine.cutOff(['replies'])));
  drill.order({});
  for (const member of members) await drill.says(member, WAITING);
  for (const reconnect of reconnections) await reconnect();
};

describe.skipIf(obstacle !== undefined)(`a campaign across a network${skipped}`, { timeout: 600_000 }, () => {
  it('has the sums of one machine, though a worker is killed, and another and the campaign are cut off', () =>
    expectSumsOfOneMachine('Redis', cutsAndKill));

  it('has them on PostgreSQL too', { tags: 'long' }, () => expectSumsOfOneMachine('PostgreSQL', cutsAndKill));

  it.for(['Redis', 'PostgreSQL'] as const)('has them if the replies of %s are lost', { tags: 'long' }, (kind) =>
    expectSumsOfOneMachine(kind, lostReplies),
  );
});
