import { isRecord } from '../../../src/history/is-record.js';
import { plural, showCount, showValue } from '../../shared/text.js';
import type { StoredResults } from '../../store/schema.js';
import { NodeNames } from '../../store/node-names.js';
import type { Abridgement } from '../long/abridgement.js';
import { listOf } from '../long/omissions.js';
import { unexpectedExitsOf } from '../verdict.js';
import { html, type Markup } from './escape.js';
import { folded, section, tableOf } from './parts.js';

type Status = Readonly<Record<string, unknown>>;

/** The last status of the nodes side by side, and the exits of their programs that no fault caused. */
export function nodesSection(results: StoredResults, abridgement?: Abridgement): Markup {
  const { nodes, leaderChanges } = results;
  const names = new NodeNames(results);
  const exits = unexpectedExitsOf(results);
  const silent = nodes.flatMap(({ name, status }) => (status === undefined ? name : []));
  const statuses = nodes.map(({ name, status = {} }) => shownStatus(name, status, names));
  const table = (title: string, rows: readonly string[][]): Markup | false =>
    rows.length > 0 && tableOf(`Nodes: ${title}`, [title, ...nodes.map(({ name }) => names.title(name))], rows, 1);
  const groups = namesIn(statuses, isRecord).map((name) =>
    table(name, rowsOf(statuses.map(({ [name]: group }) => (isRecord(group) ? group : {})))),
  );
  const plain = statuses.map((status) =>
    Object.fromEntries(Object.entries(status).filter(([, value]) => !isRecord(value))),
  );
  return section(
    'nodes',
    'Nodes',
    html`<p>${leaderChanges > 0 && `${plural(leaderChanges, 'change')} of leader.`}
      ${exits.length === 0 && ' No unexpected exits.'}
      ${silent.length > 0 && ` No status from ${names.list(silent)}.`}</p>`,
    exits.length > 0 && html`<h3>Unexpected exits</h3>${listOf(exits, 'exit', abridgement)}`,
    html`<div class="tables">${table('last status', rowsOf(plain))}${groups}</div>`,
  );
}

/** The services of an application have no status, so only their exits are shown. */
export function servicesSection(results: StoredResults, abridgement?: Abridgement): Markup {
  const exits = unexpectedExitsOf(results);
  const list = html`<h3>Unexpected exits</h3>${listOf(exits, 'exit', abridgement)}`;
  return section('nodes', 'Services', exits.length === 0 ? html`<p>No unexpected exits.</p>` : list);
}

/** Which of the events that the nodes count happened, and which never did. */
export function exercisedSection({ exercised = {} }: StoredResults): Markup | undefined {
  const counted = Object.entries(exercised);
  if (counted.length === 0) return undefined;
  const never = counted.flatMap(([name, count]) => (count === 0 ? [name] : []));
  const rows = counted.filter(([, count]) => count > 0).map(([name, count]) => [name, showCount(count)]);
  const intro = html`<p>${rows.length} of ${plural(counted.length, 'internal event')} occurred.
    ${never.length > 0 && `Never exercised: ${never.join(', ')}.`}</p>`;
  const table = tableOf('What was exercised', ['event', 'times'], rows, 1);
  return section('exercised', 'What was exercised', intro, folded('Totals over all nodes and restarts', table));
}

/** Calls the leader by the user's name, and reduces a node's view of each group to its role there. */
function shownStatus(node: string, status: Status, names: NodeNames): Status {
  const { leader, groups } = status;
  const roles = Object.entries(isRecord(groups) ? groups : {}).map(([name, view]) => [name, roleIn(view, node, names)]);
  return {
    ...status,
    ...(typeof leader === 'string' && { leader: names.of(leader) }),
    ...(roles.length > 0 && { groups: Object.fromEntries(roles) as Status }),
  };
}

/** "follower, led by n2, term 7" */
function roleIn(view: unknown, node: string, names: NodeNames): unknown {
  if (!isRecord(view)) return view;
  const { leader, term } = view;
  const role = view['role'] ?? (leader === node ? 'leader' : undefined);
  const parts = [
    ...(role === undefined ? [] : [show(role)]),
    ...(typeof leader === 'string' && leader !== node ? [`led by ${names.of(leader)}`] : []),
    ...(term === undefined ? [] : [`term ${show(term)}`]),
  ];
  return parts.join(', ') || 'member';
}

/** A row for each figure that is not zero at every node. */
function rowsOf(statuses: readonly Status[]): readonly string[][] {
  return namesIn(statuses, (value) => value !== 0).map((name) => [name, ...statuses.map((one) => show(one[name]))]);
}

function namesIn(statuses: readonly Status[], matches: (value: unknown) => boolean): readonly string[] {
  return [...new Set(statuses.flatMap((status) => Object.keys(status).filter((name) => matches(status[name]))))];
}

function show(value: unknown): string {
  if (value === undefined) return '–';
  if (typeof value === 'number' && Number.isSafeInteger(value)) return showCount(value);
  return typeof value === 'string' ? value : showValue(value);
}
