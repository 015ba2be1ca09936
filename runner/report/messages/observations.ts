import { changesData } from '../../../src/history/changes.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { andList, clip, plural, showCount, showMs } from '../../shared/text.js';
import { arrived } from './input.js';
import { lossText } from './labels.js';
import { isLeading, OLD_LEADER, type Life } from './lives.js';
import { callText } from './operation-text.js';
import type { Route } from './route.js';
import type { Story } from './story.js';

/** A fact in the trace. It is a lead, not a proven cause. */
export interface Observation {
  /** One sentence without a period. */
  readonly text: string;
  /** What it suggests checking in the system. */
  readonly advice?: string;
}

const MAX_OBSERVATIONS = 8;

/** Facts from the trace about a finding, the most informative first. */
export function observations(story: Story): readonly Observation[] {
  const main = story.routes.find(({ operation }) => operation === story.culprit);
  if (main === undefined) return [...twoLeaders(story), ...losses(story)];
  const updates = story.routes.filter((route) => route !== main && changesData(route.operation.invoke));
  const suspects = [...updates, main];
  const resent = suspects.flatMap((route) => retries(route, story));
  const isDuplicate = story.anomaly?.kind.includes('duplicate') === true;
  // The current leader may be right to answer a read alone.
  const { operation, answer } = main;
  const answerer = story.lives.findLast(({ node, fromNs }) => node === answer?.from && fromNs <= answer.sentNs);
  const mayHaveLease = !changesData(operation.invoke) && answerer?.role === 'leader';
  const all = [
    ...noSuccess(main, story),
    ...(isDuplicate ? resent : []),
    ...(mayHaveLease ? updates : suspects).flatMap((route) => answeredAlone(route, story)),
    ...twoLeaders(story),
    ...suspects.flatMap((route) => minority(route, story)),
    ...upheavals(main, story),
    ...(mayHaveLease ? answeredAlone(main, story) : []),
    ...(isDuplicate ? [] : resent),
    ...answeredTogether(main, story),
  ];
  return [...all.slice(0, MAX_OBSERVATIONS), ...losses(story)];
}

function nameOf(operation: Operation, { culprit }: Story): string {
  return operation === culprit ? `this ${clip(operation.invoke.f, 24)}` : `“${clip(callText(operation), 32)}”`;
}

function noSuccess({ operation }: Route, story: Story): readonly Observation[] {
  const { invoke, completion } = operation;
  if (completion?.type === 'ok') return [];
  const during = story.lives.filter(
    ({ fromNs, toNs }) => fromNs <= (completion?.time ?? Infinity) && toNs >= invoke.time,
  );
  const nodesThat = (test: (life: Life) => boolean): readonly string[] => [
    ...new Set(during.filter(test).map(({ node }) => node)),
  ];
  const leaders = nodesThat(isLeading);
  const candidates = nodesThat(({ role }) => role === 'candidate');
  const failure = `This ${clip(invoke.f, 24)} ${completion?.type === 'fail' ? 'failed' : 'got no result'}`;
  if (leaders.length > 0) return [{ text: `${failure} although ${andList(leaders)} claimed to lead` }];
  if (candidates.length > 1) return [{ text: `${failure} while ${andList(candidates)} competed to become leader` }];
  return [{ text: during.some(({ role }) => role !== '') ? `${failure} while no node was leader` : failure }];
}

function answeredAlone(
  { operation, answer, involved, requests, traffic }: Route,
  story: Story,
): readonly Observation[] {
  const askedNs = requests.at(-1)?.arrivedNs;
  if (operation.completion?.type !== 'ok' || answer === undefined || askedNs === undefined) return [];
  if (involved.length !== 1 || story.nodes.length === 1) return [];
  const node = answer.from;
  const spoke = traffic.some(({ from, sentNs }) => from === node && sentNs >= askedNs && sentNs <= answer.sentNs);
  return [
    {
      text: `${node} answered ${nameOf(operation, story)} without ${spoke ? 'waiting for' : 'asking'} anyone`,
      advice: !changesData(operation.invoke)
        ? `Check how ${node} makes sure that its data is current.`
        : `Check why ${node} answers before another node has confirmed.`,
    },
  ];
}

function minority({ operation, involved }: Route, story: Story): readonly Observation[] {
  const { length } = story.nodes;
  if (operation.completion?.type !== 'ok' || involved.length < 2 || involved.length * 2 > length) return [];
  return [
    {
      text: `Of ${length} nodes, only ${andList(involved)} had a say in ${nameOf(operation, story)}`,
      advice: 'Check how many nodes must agree before an answer.',
    },
  ];
}

function answeredTogether({ operation, answer, involved }: Route, story: Story): readonly Observation[] {
  if (answer === undefined || involved.length < 2) return [];
  const others = andList(involved.filter((node) => node !== answer.from));
  return [{ text: `${answer.from} answered ${nameOf(operation, story)}; ${others} may have had a say` }];
}

/** The last overlap of two leaders that reaches into the time of the finding's operations. */
function twoLeaders({ lives, routes, window }: Story): readonly Observation[] {
  const leading = lives.filter(isLeading).sort((a, b) => a.fromNs - b.fromNs);
  const old = leading.findLast(
    ({ role, toNs }) => role === OLD_LEADER && toNs >= (routes[0]?.operation.invoke.time ?? 0),
  );
  if (old === undefined) return [];
  const current = leading.findLast(
    ({ role, fromNs, toNs }) => role === 'leader' && fromNs < old.toNs && toNs > old.fromNs,
  );
  if (current === undefined) return [];
  const fromNs = Math.max(old.fromNs, current.fromNs);
  const toNs = Math.min(old.toNs, current.toNs);
  const isCut = fromNs === window.fromNs || toNs === window.toNs;
  const length = `${isCut ? 'at least ' : ''}${showMs((toNs - fromNs) / NS_PER_MS)}`;
  return [
    {
      text: `${old.node} and ${current.node} both acted as leader for ${length}`,
      advice: `Check what ${current.node} took over from ${old.node}, and what ${old.node} did afterwards.`,
    },
  ];
}

/** Restarts and the last election since the first operation of the finding. */
function upheavals({ operation }: Route, story: Story): readonly Observation[] {
  const first = story.routes[0]?.operation ?? operation;
  const since = story.lives
    .filter(({ fromNs }) => fromNs > first.invoke.time && fromNs <= (operation.completion?.time ?? Infinity))
    .sort((a, b) => a.fromNs - b.fromNs);
  const when = (ns: number): string => {
    if (ns >= operation.invoke.time) return `during ${nameOf(operation, story)}`;
    const latest = story.routes.findLast((route) => route.operation.invoke.time <= ns)?.operation ?? first;
    return `${ns <= (latest.completion?.time ?? Infinity) ? 'during' : 'after'} ${nameOf(latest, story)}`;
  };
  const stopped = story.nodes.filter((name) =>
    since.some(({ node, news }) => node === name && news.includes('stopped')),
  );
  const elected = since.findLast(({ news }) => news.split(', ').includes('leader'));
  return [
    elected !== undefined && {
      text: `${elected.node} became leader ${when(elected.fromNs)}`,
      advice: 'Check what a new leader takes over from the previous one.',
    },
    stopped.length > 0 && {
      text: `${andList(stopped)} went down after ${nameOf(first, story)} began`,
      advice: 'Check what survives a restart.',
    },
  ].filter((observation) => observation !== false);
}

function retries({ operation, requests }: Route, story: Story): readonly Observation[] {
  const { length } = requests.filter(({ detail }) => detail === requests.at(-1)?.detail);
  if (length < 2 || !changesData(operation.invoke)) return [];
  return [
    {
      text: `The client made ${plural(length, 'attempt')} at ${nameOf(operation, story)}`,
      advice: 'Check that a repeated request takes effect only once.',
    },
  ];
}

function losses({ sent }: Story): readonly Observation[] {
  const lost = sent.filter((message) => !arrived(message));
  const reasons = [...groupBy(lost, (message) => lossText({ message }))].map(
    ([why, { length }]) => `${showCount(length)} ${why}`,
  );
  return lost.length === 0 ? [] : [{ text: `${plural(lost.length, 'message')} did not arrive: ${reasons.join(', ')}` }];
}
