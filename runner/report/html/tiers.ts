/** The sections about the tiers and the groups of a system, with what each of them got. */
import type { FaultCounts, GroupReach } from '../../../src/history/reach.js';
import { leadersOf, type Spans } from '../../analysis/spans.js';
import { plural } from '../../shared/text.js';
import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { roleOf, tiersChart } from '../charts/tiers.js';
import { faultTags, groupsLine, totalOf, type Tag } from '../reach-words.js';
import type { Tier } from '../../store/tiers.js';
import { html, Markup, type Part } from './escape.js';
import { folded, scrolling, section, tableOf } from './parts.js';

/** This many groups are shown at once, and the others on request. */
const MAX_GROUPS = 12;
/** A longer succession of leaders is shortened in the middle. */
const MAX_LEADERS = 4;
const GAUGE_HINT = html` To show whether a group got data, report the gauge <code>keys</code> or <code>commit</code>.`;

/** The picture of the tiers, and the same as tables. Undefined for a system of one tier. */
export function tiersSection(
  { tiers, reach }: StoredResults,
  { nemeses }: StoredPlan,
  { names }: Spans,
): Markup | undefined {
  if (tiers === undefined || reach === undefined) return undefined;
  const { pairs } = reach;
  const faultsOf = (tier: Tier): FaultCounts => reach.tiers.find(({ name }) => name === tier.name)?.faults ?? {};
  const nodesOf = ({ nodes }: Tier): readonly string[] => nodes.map((node) => names.of(node));
  const chart = new Markup(tiersChart({ tiers, pairs, faultsOf, nodesOf, nemeses }));
  const tierRows = tiers.map((tier) => [
    html`<b>${tier.name}</b> <small>${roleOf(tier)}</small>`,
    nodesOf(tier).join(', '),
    tagsOf(faultTags(faultsOf(tier), nemeses)),
  ]);
  const linkRows = pairs.map((pair) => [pair.tiers.join(' – '), tagsOf(faultTags(pair.faults))]);
  const links =
    pairs.length === 0
      ? html`<p>No traffic between tiers was recorded, so no links are drawn.</p>`
      : tableOf('Links between tiers', ['link', 'faults'], linkRows);
  return section(
    'tiers',
    'Tiers',
    html`<p class="meta">The faults that took effect, by tier and by link. Dashes mark what got none. Two tiers have a
      link if traffic passed between them. A fault counts for a link if it separated a node from the whole other
      tier.</p>
      <div class="tiers">${scrolling('Picture of the tiers', chart)}
        <div>${tableOf('Tiers', ['tier', 'nodes', 'faults'], tierRows)}${links}</div></div>`,
  );
}

/** A row for each group. If they are many, those that were tested least come first. */
export function groupsSection({ reach }: StoredResults, spans: Spans): Markup | undefined {
  if (reach === undefined || reach.groups.length === 0) return undefined;
  const { groups } = reach;
  const sorted = groups.length > MAX_GROUPS ? groups.toSorted((a, b) => gapsOf(b) - gapsOf(a)) : groups;
  const table = (label: string, some: readonly GroupReach[]): Markup =>
    tableOf(
      label,
      ['group', 'tested', 'faults', 'members'],
      some.map((group) => groupRow(group, spans)),
    );
  const others = sorted.slice(MAX_GROUPS);
  const lacksGauge = groups.some(({ hasData }) => hasData === undefined);
  return section(
    'groups',
    'Groups',
    html`<p class="meta">The faults that took effect at the members of each group.
      ${others.length > 0 && ` ${groupsLine(reach)}. The groups that were tested least come first.`}
      ${lacksGauge && GAUGE_HINT}</p>`,
    table('Groups', sorted.slice(0, MAX_GROUPS)),
    others.length > 0 && folded(plural(others.length, 'more group'), table('More groups', others)),
  );
}

function groupRow(group: GroupReach, spans: Spans): readonly Part[] {
  const { name, nodes, faults } = group;
  const members = nodes.map((node) => spans.names.of(node)).join(', ');
  return [
    html`<b>${name}</b>`,
    html`<span class="tested">${tagsOf(testedTags(group))}</span>`,
    tagsOf(faultTags(faults)),
    html`${members}<br><small>${succession(name, spans)}</small>`,
  ];
}

function testedTags({ failovers, hasData }: GroupReach): readonly Tag[] {
  const failover = { text: failovers === 0 ? 'no failover' : plural(failovers, 'failover'), isGap: failovers === 0 };
  if (hasData === undefined) return [failover];
  return [failover, { text: hasData ? 'got data' : 'no data', isGap: !hasData }];
}

function gapsOf(group: GroupReach): number {
  return testedTags(group).filter(({ isGap }) => isGap).length + Number(totalOf(group.faults) === 0);
}

/** "led by n1 → n3 → n1" */
function succession(group: string, spans: Spans): string {
  const all = leadersOf(spans, group).map(({ node }) => spans.names.of(node));
  const leaders = all.filter((node, i) => node !== all[i - 1]);
  const shown = leaders.length > MAX_LEADERS ? [...leaders.slice(0, MAX_LEADERS - 2), '…', leaders.at(-1)] : leaders;
  return shown.length === 0 ? 'no leader seen' : `led by ${shown.join(' → ')}`;
}

function tagsOf(tags: readonly Tag[]): Part {
  return tags.map(({ text, isGap }) => html`<span class="tag${isGap && ' gap'}">${text}</span> `);
}
