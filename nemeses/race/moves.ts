/* The moves from which the sequences are made. Each is one scene of the report. */
import { claimsToLead, compareTerms, plural, type NodeStatus } from '../../src/internal.js';
import { among, from, named, star, to, without, type Links, type Nodes } from './links.js';
import { Unsteered, type Stage } from './stage.js';

/** How many elections a chosen node gets to win, and how many round trips a leader gets to commit something. */
const MOST_ELECTIONS = 12;
const MOST_TRIPS = 8;

/** Some systems name a winner as their leader only after its first commit, so the role counts too. */
export function leads(node: string, status: NodeStatus | undefined): boolean {
  return status !== undefined && claimsToLead(node, status);
}

/** Compares the terms of two statuses. An unknown term is the lowest. */
export function newer(a: NodeStatus | undefined, b: NodeStatus | undefined): number {
  return compareTerms(a?.term ?? '0', b?.term ?? '0');
}

export const commitOf = (status: NodeStatus | undefined): number | undefined => status?.gauges?.['commit'];

export const termOf = ({ term }: NodeStatus): string => (term === undefined ? 'the election' : `term ${term}`);

/** The node is heard but hears nothing, and then the reverse. Its reaction to the answers stays held back. */
export async function trip(stage: Stage, node: string, others: Nodes, beside: Links = []) {
  await stage.open([...from(node, others), ...beside]);
  await stage.hop();
  await stage.open([...to(node, others), ...beside]);
  await stage.hop(1.5);
  stage.amend({ trips: (stage.scenes.at(-1)?.trips ?? 0) + 1 });
  return stage.status(node);
}

interface Campaign {
  /** Links that stay open meanwhile. */
  readonly beside?: Links;
  /** The longest wait, in elections. */
  readonly most?: number;
}

/** Makes round trips until the node leads in a new term, which no other node knows yet. Undefined if it does not. */
export async function campaign(stage: Stage, node: string, voters: Nodes, options: Campaign = {}) {
  const { beside = [], most = MOST_ELECTIONS } = options;
  stage.announce(`${node} could ask only ${named(voters)} for votes`, [...star(node, voters), ...beside]);
  const before = await stage.status(node);
  let reign = leads(node, before) ? before : undefined;
  const won = await stage.repeat(most, async () => {
    const status = await trip(stage, node, voters, beside);
    if (status === undefined) return undefined;
    // On three nodes, the only voter can win instead. It must lose its follower before the node gets another chance.
    if (voters.includes(status.leader ?? '') && newer(status, before) > 0) {
      await stage.open(beside);
      await stage.wait(1);
    }
    if (!leads(node, status)) {
      reign = undefined;
      return undefined;
    }
    return (reign === undefined || reign.term !== status.term) && status;
  });
  const votes = `${voters.length === 1 ? 'the vote' : 'the votes'} of ${named(voters)}`;
  if (won !== undefined) stage.amend({ text: `${node} won ${termOf(won)} with ${votes}, but could not announce it` });
  return won;
}

/** A campaign that the sequence cannot do without. */
export async function elect(stage: Stage, node: string, voters: Nodes, options?: Campaign): Promise<NodeStatus> {
  const won = await campaign(stage, node, voters, options);
  stage.elections.tried++;
  if (won === undefined) throw new Unsteered(`${node} was not elected`);
  stage.elections.won++;
  return won;
}

/** Makes round trips until the leader commits something. Without the gauge `commit`, it makes `blind` trips. */
export async function feed(stage: Stage, leader: string, followers: Nodes, blind: number): Promise<void> {
  stage.announce(`${leader} replicated to ${named(followers)}`, star(leader, followers));
  const before = commitOf(await stage.status(leader));
  for (let trips = 1; trips <= (before === undefined ? blind : MOST_TRIPS); trips++) {
    const commit = commitOf(await trip(stage, leader, followers));
    const hasRisen = commit !== undefined && before !== undefined && commit > before;
    const length = hasRisen ? 'until its first commit' : `for ${plural(trips, 'round trip')}`;
    stage.amend({ text: `${leader} replicated to ${named(followers)} ${length}` });
    if (hasRisen) return;
  }
}

/** Only these followers get the leader's latest writes, which makes them the best candidates. */
export async function favor(stage: Stage, leader: string, favored: Nodes, unheard: Nodes = []): Promise<void> {
  const open = [...from(leader, favored), ...to(leader, without(stage.nodes, [leader, ...unheard]))];
  const who = favored.length === 0 ? 'no node' : `only ${named(favored)}`;
  await stage.scene(`${who} got the messages of leader ${leader}`, open, 0.4);
}

/** The unit in which a minority gathers writes. Its clients' timeouts set the pace, and they ignore slow elections. */
const GATHERING_MS = 280;
/** The other nodes must also have time to give up on the leader, in elections. */
const LEAST_GATHERING = 1.5;

/**
 * Makes the rival the best candidate, and lets the leader and its partners gather writes that they cannot commit.
 * Returns the links among them.
 */
export async function gather(stage: Stage, leader: string, partners: Nodes, rival: string, units: number) {
  const favored = [...partners, rival];
  const followers = without(stage.nodes, [leader]);
  const heard = [...from(leader, followers), ...to(leader, favored)];
  await stage.scene(`leader ${leader} heard only ${named(favored)}`, heard, 0.4);
  await stage.scene(`only ${named(favored)} got the messages of ${leader}`, star(leader, favored));
  await stage.hop();
  const [reign, ...statuses] = await Promise.all([leader, ...followers].map((node) => stage.status(node)));
  const loyal = followers.filter((_, i) => newer(statuses[i], reign) <= 0);
  const camp = among([leader, ...partners]);
  stage.announce(`${named([leader, ...partners])} gathered writes without a majority`, camp);
  // The requests that the others have forwarded lengthen the tail, but a call for votes would depose the leader.
  await stage.open([...camp, ...to(leader, loyal)]);
  await stage.hop();
  await stage.open(camp);
  await stage.wait(LEAST_GATHERING);
  const further = units * Math.min(1, GATHERING_MS / stage.electionMs) - LEAST_GATHERING;
  // A leader that has stepped down takes no more writes.
  if (further > 0) await stage.until(leader, further, (status) => !leads(leader, status));
  return camp;
}

/** Kills nodes and leaves them down. */
export async function kill(stage: Stage, nodes: Nodes): Promise<void> {
  await down(stage, nodes, `${named(nodes)} ${nodes.length === 1 ? 'was' : 'were'} killed`);
}

/** Kills nodes and starts them again, together with those in `also` that are down. */
export async function restart(stage: Stage, nodes: Nodes, also: Nodes = []): Promise<void> {
  const all = [...nodes, ...also];
  await down(stage, nodes, `${named(all)} ${all.length === 1 ? 'was' : 'were'} restarted`);
  await stage.start(all);
}

async function down(stage: Stage, nodes: Nodes, text: string): Promise<void> {
  const timeNs = stage.run.clock.now();
  const open = stage.scenes.at(-1)?.open ?? [];
  await stage.kill(nodes).finally(() => {
    if (!nodes.every((name) => [...stage.stopped].some((node) => node.name === name))) return;
    stage.announce(text, open);
    stage.amend({ timeNs });
  });
}
