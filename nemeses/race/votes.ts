/* Sequences that test what nodes remember of their votes and terms. */
import type { NodeStatus } from '../../src/internal.js';
import { among, from, named, star, to, without, type Nodes } from './links.js';
import { elect, favor, feed, kill, leads, newer, restart, termOf, trip } from './moves.js';
import type { Race } from './race.js';
import { Unsteered, type Stage } from './stage.js';

export const secondWinner: Race = async (stage, [leader, winner, ...voters]) => {
  stage.cast({ leader, winner, voters });
  await favor(stage, leader, [winner]);
  await kill(stage, [leader]);
  const won = await elect(stage, winner, voters);
  // This keeps the voters in the winner's term. They cannot ask it for the entries that they lack.
  const heard = from(winner, voters);
  await stage.scene(`${named(voters)} heard ${winner}, but it did not hear them`, heard);
  await restart(stage, voters);
  await stillIn(stage, voters, won);
  stage.announce(`${leader} was started`, heard);
  await stage.start([leader]);
  stage.announce(`${leader} stood for election alone`, heard);
  // Some servers give no status until they have rejoined. Such a one asks in every term on its way.
  const first = await stage.status(leader);
  const hasCaughtUp = first === undefined || (await reachesTerm(stage, leader, first, won));
  // With pre-votes, a node enters a term only if the voters agree, and they do not while they hear a leader.
  if (!hasCaughtUp) await stage.scene(`${named(voters)} no longer heard ${winner}`, [], 1);
  const loyal = await stillIn(stage, voters, won);
  const asking = star(leader, loyal);
  const open = hasCaughtUp ? [...heard, ...asking] : asking;
  await stage.finale(`${leader} could ask ${named(loyal)} for their votes too`, open, 0);
  const rival = await stage.until(leader, first === undefined ? 3 : 1.5, (status) => leads(leader, status));
  if (rival === undefined) return;
  stage.amend({ text: `${leader} won ${termOf(rival)} with the votes of ${named(loyal)}` });
  await stage.wait(0.5);
  const both = [...asking, ...star(winner, loyal)];
  await stage.scene(`both ${named([leader, winner])} reached ${named(loyal)}`, both, 1);
};

/** The voters that have not moved on to a later term, of which they would tell any candidate. */
async function stillIn(stage: Stage, voters: Nodes, won: NodeStatus): Promise<Nodes> {
  const statuses = await Promise.all(voters.map((voter) => stage.status(voter)));
  const loyal = voters.filter((_, i) => newer(statuses[i], won) <= 0);
  if (loyal.length < stage.votes) throw new Unsteered(`too few voters stayed in ${termOf(won)}`);
  return loyal;
}

/** Waits until a node that stands alone has reached the term of `goal`. False if its term stops rising before that. */
async function reachesTerm(stage: Stage, node: string, now: NodeStatus, goal: NodeStatus): Promise<boolean> {
  if (newer(now, goal) >= 0) return true;
  const next = await stage.until(node, 3, (status) => newer(status, now) > 0);
  return next !== undefined && reachesTerm(stage, node, next, goal);
}

export const staleVotes: Race = async (stage, [leader, candidate, ...voters]) => {
  stage.cast({ leader, candidate, voters });
  let before = await stage.status(candidate);
  if (before?.term === undefined) throw new Unsteered(`${candidate} reported no term`);
  await favor(stage, leader, [candidate]);
  stage.announce(`${candidate} could ask only ${named(voters)} for votes`, star(candidate, voters));
  const stood = await stage.repeat(8, async () => {
    await stage.open(from(candidate, voters));
    await stage.hop();
    // If it stands just after it gave its status, its call for votes must wait for the next trip.
    await stage.open([]);
    const [status, ...theirs] = await Promise.all([candidate, ...voters].map((node) => stage.status(node)));
    // A voter that stands in the same term has voted for itself.
    const rivals = theirs.filter((other) => stands(other?.role) && newer(other, status) >= 0);
    const isNew = status?.term !== before?.term && (status?.role === undefined || stands(status.role));
    if (isNew && status?.leader === undefined && voters.length - rivals.length >= stage.votes) return status;
    if (leads(candidate, status)) throw new Unsteered(`${candidate} won before its votes could be held back`);
    before = status;
    await stage.open(to(candidate, voters));
    await stage.hop();
    return undefined;
  });
  if (stood === undefined) throw new Unsteered(`${candidate} did not stand for election`);
  stage.amend({ text: `${candidate} stood for ${termOf(stood)}, and the votes for it were held back` });
  await stage.open(from(candidate, voters));
  await stage.hop(2);
  const others = [leader, ...voters];
  const rest = among(others);
  await stage.scene(`${named(others)} went on without ${candidate}`, rest, 4);
  // What they sent to the candidate since then arrives with the votes, and a term as high as its own would stop it.
  await stage.repeat(4, async () => {
    const [status, ...theirs] = await Promise.all([candidate, ...others].map((node) => stage.status(node)));
    return newer(status, stood) <= 0 || theirs.every((other) => newer(status, other) > 0) || void (await stage.hop());
  });
  const text = `the votes for ${termOf(stood)} finally reached ${candidate}`;
  await stage.finale(text, [...rest, ...to(candidate, voters)], 0.3);
  const now = await stage.status(candidate);
  if (now !== undefined && leads(candidate, now)) stage.amend({ text: `${text}, which then led ${termOf(now)}` });
};

const stands = (role: string | undefined): boolean => /^candidate$/i.test(role ?? '');

export const unheardWinner: Race = async (stage, [leader, ...followers]) => {
  const voters = followers.slice(0, stage.votes);
  // Ballots of one round are usually ordered by node, and a forgotten promise matters only if the rival's is lower.
  const [winner = leader, rival = leader] = without(stage.nodes, [leader, ...voters]).toReversed();
  stage.cast({ leader, winner, voters, rival });
  await favor(stage, leader, [winner]);
  stage.pauseClients();
  await kill(stage, [leader]);
  await elect(stage, winner, voters);
  await restart(stage, voters, rival === leader ? [leader] : []);
  await elect(stage, rival, voters);
  const serving = star(rival, voters);
  await stage.scene(`${rival} led ${named(voters)}`, serving, 0.3);
  await stage.finale(
    `the held messages of ${winner} reached ${named(voters)}`,
    [...serving, ...star(winner, voters)],
    1,
  );
};

export const comeback: Race = async (stage, [leader, winner, ...others]) => {
  const voters = others.slice(0, stage.votes);
  const absentees = [leader, ...without(others, voters)];
  // With an even number of nodes, any two majorities share two.
  const second = [...absentees, ...voters].slice(0, stage.votes);
  stage.cast({ leader, winner, voters, absentees });
  await favor(stage, leader, [winner]);
  await elect(stage, winner, voters);
  await feed(stage, winner, voters, 1);
  await trip(stage, winner, voters.slice(0, 1));
  await restart(stage, [winner]);
  await elect(stage, winner, second);
  await stage.finale(`${winner} led ${named(second)}`, among([winner, ...second]), 0.5);
};
