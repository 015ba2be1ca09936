import { faultNames } from '../../store/fault-names.js';
import type { StoredFault, StoredPlan, StoredResults, StoredRun } from '../../store/schema.js';
import { plural, showCount, showMs, showValue } from '../../shared/text.js';
import { html, type Markup, type Part } from './escape.js';
import { isRecord } from '../../../src/history/is-record.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { outcomeOf, OUTCOME_NAMES, type Operations } from './operations.js';
import { link, listItems, mark, scrolling, section } from './parts.js';
import { groupBy } from '../group-by.js';

/** Names of the pages that lie beside the report; undefined: there is none. */
export interface PagesBeside {
  readonly explanation: string | undefined;
  readonly messages: string | undefined;
}

const QUANTILES = [0.5, 0.9, 0.99, 0.999, 1] as const;

/** Every fault with the evidence that it bit and that it is gone. */
export function faultsSection({ faults }: StoredResults): Markup {
  if (faults.length === 0) return section('faults', 'Faults', html`<p>No fault was injected.</p>`);
  const bit = faults.filter(({ effect }) => effect?.observed === true).length;
  const healed = faults.filter(({ healed }) => healed?.observed === true).length;
  const rows = faults.map((fault) => [
    html`<strong>${fault.nemesis}</strong> ${fault.kind}`,
    fault.targets.join(', '),
    `${seconds(fault.fromMs)} – ${fault.toMs === null ? 'never ended' : seconds(fault.toMs)}`,
    meansOf(fault),
    observation(fault.effect, 'bit', 'no effect seen'),
    observation(fault.healed, 'healed', 'not seen healed'),
  ]);
  const counts = html`<p>${faults.length} injected, ${bit} with an effect that was seen, ${healed} seen healed.</p>`;
  const table = tableOf('Faults', ['fault', 'nodes', 'in force', 'by', 'effect', 'healing'], rows);
  return section('faults', 'Faults', counts, table);
}

/** By what means, and within how long all of it was in force: `nftables, in 14 ms`. */
function meansOf({ by, appliedMs }: StoredFault): string {
  const took = appliedMs === undefined ? undefined : `in ${showMs(appliedMs[1] - appliedMs[0])}`;
  return [by, took].filter((part) => part !== undefined).join(', ');
}

/** The last status of each node, and what its program did unasked. */
export function nodesSection({ nodes, leaderChanges }: StoredResults): Markup {
  const rows = nodes.map(({ name, status, unexpectedExits }) => [
    html`<strong>${name}</strong>`,
    statusList(status),
    unexpectedExits.length === 0 ? 'none' : html`<ul>${listItems(unexpectedExits)}</ul>`,
  ]);
  const changes = html`<p>${leaderChanges} ${leaderChanges === 1 ? 'change' : 'changes'} of leader.</p>`;
  return section('nodes', 'Nodes', changes, tableOf('Nodes', ['node', 'last status', 'unexpected exits'], rows));
}

/** What happened in the nodes, and what never did. */
export function exercisedSection({ exercised = {} }: StoredResults): Markup | undefined {
  const counted = Object.entries(exercised);
  if (counted.length === 0) return undefined;
  const never = counted.flatMap(([name, count]) => (count === 0 ? [name] : []));
  const rows = counted.filter(([, count]) => count > 0).map(([name, count]) => [name, showCount(count)]);
  const intro = html`<p>Counted by the nodes themselves, all lives of all nodes together, as far as it was seen.
    ${never.length === 0 ? 'Nothing that they count was left out.' : html`Never: <b>${never.join(', ')}</b>.`}</p>`;
  return section('exercised', 'What was exercised', intro, tableOf('What was exercised', ['event', 'times'], rows, 1));
}

/** What was decided before the run, and how to do it again. */
export function planSection(plan: StoredPlan, run: StoredRun, results: StoredResults): Markup {
  const rate = plan.rate === 0 ? 'as fast as they can' : `${plan.rate} operations a second`;
  const facts: readonly (readonly [string, string])[] = [
    ['seed', String(plan.seed)],
    ['system', `${plan.system}, ${plural(plan.nodes, 'node')} on cluster ${plan.cluster}`],
    ['system options', JSON.stringify(plan.systemOptions)],
    ['bugs switched on', plan.bugs.join(', ') || 'none'],
    ['workload', `${plan.workload}, ${plural(plan.concurrency, 'client')}, ${rate}`],
    ['nemeses', faultNames(plan).join(', ') || 'none'],
    ['load phase', `${plan.timeMs / 1000} s`],
    ['limits', `call ${plan.callTimeoutMs} ms, back in service within ${plan.livenessBoundMs} ms after healing`],
    ['run', `${run.id}, started ${run.started}, faultline ${run.version}`],
    ['took', `${showMs(results.durationMs)}, of which ${showMs(results.checkMs)} to judge`],
  ];
  return html`<section id="plan"><h2>Plan</h2><p>Repeat the run:</p><pre><code>${plan.command}</code></pre>
    <p>Judge what is stored again, from its folder:</p><pre><code>faultline check .</code></pre>
    <dl>${facts.map(([name, text]) => html`<dt>${name}</dt><dd>${text}</dd>`)}</dl></section>`;
}

/** Links to what lies beside the report. */
export function filesSection({ explanation, messages }: PagesBeside, withClocks: boolean): Markup {
  const files: readonly (readonly [string, string])[] = [
    ['history.ndjson', 'every event, one a line'],
    ...(explanation === undefined ? [] : [[explanation, 'why there is no order, to step through'] as const]),
    ...(messages === undefined ? [] : [[messages, 'who sent what to whom around the findings'] as const]),
    ['results.json', 'the verdict, as data'],
    ['plan.json', 'what was planned'],
    ['run.json', 'which process carried it out'],
    ['runner.log', 'what the runner did'],
    ['latency.svg', 'the latency chart'],
    ['throughput.svg', 'the throughput chart'],
    ...(withClocks ? [['clock.svg', 'the chart of clock offsets'] as const] : []),
    ['nodes/', 'logs of the nodes'],
  ];
  const items = files.map(([name, words]) => html`<li>${link(name, name)}: ${words}</li>`);
  return section('files', 'Files of the run', html`<ul>${items}</ul>`);
}

/** A table that scrolls sideways where it must; columns from `numbersFrom` on hold numbers. */
function tableOf(label: string, head: readonly string[], rows: readonly Part[][], numbersFrom = Infinity): Markup {
  const numeric = (column: number): string => (column >= numbersFrom ? 'n' : '');
  const headings = head.map((text, i) => html`<th scope="col" class="${numeric(i)}">${text}</th>`);
  const body = rows.map((row) => html`<tr>${row.map((cell, i) => html`<td class="${numeric(i)}">${cell}</td>`)}</tr>`);
  return scrolling(label, html`<table><thead><tr>${headings}</tr></thead><tbody>${body}</tbody></table>`);
}

function observation(seen: StoredFault['effect'], yes: string, no: string): Markup {
  if (seen === undefined) return mark('unknown', 'not told');
  return html`${seen.observed ? mark('ok', yes) : mark('unknown', no)} ${seen.evidence}`;
}

function statusList(status: Readonly<Record<string, unknown>> | undefined): Markup {
  if (status === undefined) return html`it gave none`;
  const flat = Object.entries(status).flatMap(([name, value]): readonly (readonly [string, unknown])[] =>
    isRecord(value) ? Object.entries(value) : [[name, value]],
  );
  const show = (value: unknown): string => (typeof value === 'string' ? value : showValue(value));
  const pairs = flat.map(([name, value]) => html`<span>${name} <b>${show(value)}</b></span> `);
  return html`<span class="pairs">${pairs}</span>`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

/**
 * How many operations ended how, and how long they took, by function and outcome; and what clients had of the service.
 */
export function latenciesSection({ list }: Operations, { figures }: StoredResults): Markup {
  const groups = groupBy(list, (operation) => `${operation.invoke.f}\n${outcomeOf(operation)}`);
  const functions = [...new Set(list.map(({ invoke }) => invoke.f))].sort();
  const rows = functions.flatMap((f) =>
    OUTCOME_NAMES.flatMap((outcome) => {
      const sorted = groups
        .get(`${f}\n${outcome}`)
        ?.map(({ invoke, completion = invoke }) => (completion.time - invoke.time) / NS_PER_MS)
        .sort((a, b) => a - b);
      if (sorted === undefined) return [];
      const quantiles = QUANTILES.map((q) => sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))]);
      const latencies = quantiles.map((ms) => (outcome === 'open' ? '–' : showMs(ms ?? null)));
      return [[html`<code>${f}</code>`, mark(outcome), showCount(sorted.length), ...latencies]];
    }),
  );
  const head = ['operation', 'outcome', 'count', 'p50', 'p90', 'p99', 'p99.9', 'max'];
  const table = tableOf('Operations by function and outcome', head, rows, 2);
  const content = rows.length === 0 ? html`<p>No operation was recorded.</p>` : [serviceWords(figures), table];
  return section('latencies', 'Operations and latencies', content);
}

function serviceWords(figures: StoredResults['figures']): Markup | undefined {
  if (figures === undefined) return undefined;
  const percent = (share: number): string => `${(share * 100).toFixed(share > 0.99 && share < 1 ? 2 : 1)} %`;
  const { okPerSecond, okDuringFaults, okOtherwise, recoveryMs } = figures;
  const words: string[] = [];
  if (okPerSecond !== null) words.push(`${showCount(okPerSecond)} operations a second succeeded under load.`);
  if (okDuringFaults !== null && okOtherwise !== null)
    words.push(`While faults were in force ${percent(okDuringFaults)} succeeded, otherwise ${percent(okOtherwise)}.`);
  if (recoveryMs !== null) words.push(`After healing everything was served again within ${showMs(recoveryMs)}.`);
  return words.length === 0 ? undefined : html`<p>${words.join(' ')}</p>`;
}
