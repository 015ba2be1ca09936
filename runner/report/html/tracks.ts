/** The rows of the timeline: phases, leaders, administrative calls, faults, and the nodes' roles and states. */
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { groupWords } from '../../analysis/cut-words.js';
import { fateWords, messageWords } from '../../analysis/hits.js';
import type { RoleSpan } from '../../analysis/roles.js';
import {
  NODE_STATES,
  stateUnder,
  type GroupSpans,
  type LeaderSpan,
  type Span,
  type Spans,
} from '../../analysis/spans.js';
import { clip } from '../../shared/text.js';
import type { Track } from '../browser/viewer/format.js';

/** The maximum number of groups whose leaders get a row. The rows of the nodes show all. */
export const MAX_GROUP_TRACKS = 12;

/** The page's data counts in microseconds. */
export const NS_PER_MICRO = 1000;

/** The maximum length of the name of a role or a term. */
const MAX_NAME = 60;

export function tracksOf({ spans, roles }: AnalyzedHistory, nodes: readonly string[]): readonly Track[] {
  // One row for the leader cannot show two at once, so it is only for runs in which the nodes' own roles are unknown.
  const rolesShowLeaders = [...roles.values()].some((own) =>
    own.some(({ leads, group }) => leads && group === undefined),
  );
  const hasRoles = [...roles.values()].some((own) => own.length > 0);
  const nemeses = [...new Set(spans.faults.map(({ nemesis }) => nemesis))].sort();
  const tracks: Track[] = [
    trackOf('phase', 'phase', spans.phases),
    trackOf('leader', 'leader', rolesShowLeaders ? [] : spans.leaders),
    ...busiest(spans.groups).map(({ name, leaders }) => trackOf(groupWords(name), 'leader', leaders)),
    trackOf('admin', 'admin', spans.calls),
    ...nemeses.map((name) => faultTrack(name, spans)),
    hitTrack(spans),
    ...nodes.flatMap((name) => {
      const own = roles.get(name) ?? [];
      const faults = nodeTrack(name, nodes, spans, own);
      return hasRoles ? [roleTrack(faults.label, own), faults] : [faults];
    }),
  ];
  return tracks.filter(({ group, spans }) => group === 'node' || group === 'role' || spans.length > 0);
}

/** Converts nanoseconds to the unit of the page's data. */
export function micros(ns: number): number {
  return Math.round(ns / NS_PER_MICRO);
}

function trackOf(label: string, group: Track['group'], spans: readonly Span[]): Track {
  return { label, group, spans: spans.map((span) => [micros(span.from), micros(span.to), span.label, group]) };
}

/** The groups with the most leaders, in their original order. */
function busiest(groups: readonly GroupSpans[]): readonly GroupSpans[] {
  const shown = groups.toSorted((a, b) => b.leaders.length - a.leaders.length).slice(0, MAX_GROUP_TRACKS);
  return groups.filter((group) => shown.includes(group));
}

function faultTrack(name: string, { faults }: Spans): Track {
  const spans = faults
    .filter(({ nemesis }) => nemesis === name)
    .map((fault) => (fault.ended ? fault : { ...fault, label: `${fault.label}, never ended` }));
  return trackOf(name, 'fault', spans);
}

/** Longer holds come first, so that they do not cover the shorter ones. */
function hitTrack({ hits, names }: Spans): Track {
  const spans = hits
    .toSorted((a, b) => b.to - b.from - (a.to - a.from))
    .map(({ from, to, hit }) => ({ from, to, label: `${fateWords(hit)}: ${messageWords(hit, names)}` }));
  return trackOf('messages', 'hit', spans);
}

function roleTrack(label: string, roles: readonly RoleSpan[]): Track {
  const spans = roles.map(
    (role) => [micros(role.from), micros(role.to), roleWords(role), role.leads ? 'leads' : 'follows'] as const,
  );
  return { label, group: 'role', spans };
}

/** For example "leader", "follower, term 7" or "primary in rs1, term 2". */
function roleWords({ leads, role, term, group }: RoleSpan): string {
  const name = clip(role || (leads ? 'leader' : 'not leading'), MAX_NAME);
  const place = group === undefined ? '' : ` in ${groupWords(group)}`;
  return term ? `${name}${place}, term ${clip(term, MAX_NAME)}` : name + place;
}

/**
 * A node's fault states, and the leaderships that its roles do not show. Milder states come first, so that more severe
 * ones are drawn over them.
 */
function nodeTrack(node: string, nodes: readonly string[], spans: Spans, roles: readonly RoleSpan[]): Track {
  const { faults, leaders, groups, names } = spans;
  const hits = faults.flatMap((fault) => {
    const state = stateUnder(fault, node, nodes);
    return state === undefined ? [] : [{ state, fault }];
  });
  const severity = (state: (typeof NODE_STATES)[number]): number => NODE_STATES.indexOf(state);
  const states = hits
    .sort((a, b) => severity(b.state) - severity(a.state))
    .flatMap(({ state, fault }): Track['spans'] => {
      const { from, to, ending, harm, label } = fault;
      const words = harm.stateLabel ?? state;
      if (state !== 'killed' || ending >= to) return [[micros(from), micros(to), `${words} (${label})`, state]];
      return [
        [micros(from), micros(ending), `${words} (${label})`, state],
        [micros(ending), micros(to), `starting (${label})`, 'starting'],
      ];
    });
  const shown = new Set(roles.map(({ group }) => group));
  const reigns = [...leaders, ...groups.flatMap((group) => group.leaders)].filter(
    (leader) => leader.node === node && !shown.has(leader.group),
  );
  return { label: names.title(node), group: 'node', spans: [...reigns.map(leadingSpan), ...states] };
}

function leadingSpan({ from, to, label, group }: LeaderSpan): Track['spans'][number] {
  const what = group === undefined ? '' : ` ${groupWords(group)}`;
  return [micros(from), micros(to), `leads${what}, ${label}`, 'leading'];
}
