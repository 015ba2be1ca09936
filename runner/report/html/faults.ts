import { groupBy } from '../../../src/history/group-by.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { plural, showMs, showTime } from '../../shared/text.js';
import type { StoredFault, StoredResults } from '../../store/schema.js';
import { FAULT_TOTALS, faultTotals } from '../answer.js';
import { showPath, stepWords, type NodeCut } from '../../analysis/power-cuts.js';
import type { NodeNames } from '../../store/node-names.js';
import type { Stretch } from '../charts/shares.js';
import type { Abridgement } from '../long/abridgement.js';
import { fewerRowsNote } from '../long/omissions.js';
import { html, type Markup, type Part } from './escape.js';
import { folded, mark, section, tableOf } from './parts.js';

const CUTS = 'What each power cut took back';

/** The faults counted by kind, and each one with the evidence that it took effect and was healed. */
export function faultsSection(
  { faults }: StoredResults,
  cuts: readonly NodeCut[],
  names: NodeNames,
  abridgement?: Abridgement,
): Markup {
  if (faults.length === 0) return section('faults', 'Faults', html`<p>No fault was injected.</p>`);
  const kinds = [...groupBy(faults, ({ nemesis, kind }) => `${nemesis} ${kind}`).values()];
  const byKind = kinds.map((group) => [nameOf(group[0]), ...faultTotals(group)]);
  const shown = abridgement?.rows(faults, timeOf) ?? faults;
  const rows = shown.toSorted((a, b) => a.fromMs - b.fromMs).map((fault) => row(fault, names));
  const shownCuts = abridgement?.rows(cuts, ({ time }) => ({ from: time, to: time })) ?? cuts;
  const cutRows = shownCuts.map((cut) => cutRow({ ...cut, node: names.title(cut.node) }));
  const head = ['fault', 'nodes', 'active', 'took effect', 'healed', 'evidence'];
  const faultsTable = [fewerRowsNote(rows.length, faults.length, 'fault'), tableOf('Faults', head, rows)];
  const cutsTable = [
    fewerRowsNote(cutRows.length, cuts.length, 'power cut', 'history.ndjson'),
    tableOf(CUTS, ['power cut', 'node', 'taken back'], cutRows),
  ];
  return section(
    'faults',
    'Faults',
    tableOf('Faults by kind', ['fault', ...FAULT_TOTALS], [...byKind, ['all faults', ...faultTotals(faults)]], 1),
    folded('Each fault, with its time and evidence', faultsTable),
    cuts.length > 0 && folded(CUTS, cutsTable),
  );
}

function timeOf({ fromMs, toMs }: StoredFault): Stretch {
  return { from: fromMs * NS_PER_MS, to: (toMs ?? Infinity) * NS_PER_MS };
}

function cutRow({ time, node, after, files, fileCount, names, nameCount, truncated }: NodeCut): readonly Part[] {
  const more = (count: number, noun: string): readonly string[] => (count > 0 ? [`and ${plural(count, noun)}`] : []);
  const lost = [
    ...truncated.map(({ path }) => `the contents of ${showPath(path)}, which had been truncated`),
    ...files.map(({ path, writes, synced, zeros = 0 }) => {
      const when = synced === undefined ? 'never synced under load' : `last synced at ${showTime(synced)}`;
      const tail = zeros === 0 ? '' : `, replaced by ${plural(zeros, 'zero byte')}`;
      return `${showPath(path)}: ${plural(writes, 'unsynced write')}${tail}, ${when}`;
    }),
    ...more(fileCount - files.length, 'more file'),
    ...names.map(stepWords),
    ...more(nameCount - names.length, 'more name'),
  ];
  const when = html`<span class="n">${showTime(time)}</span>${after && `, right after ${stepWords(after)}`}`;
  return [when, node, lost.length === 0 ? 'nothing' : lost.map((text) => html`<div>${text}</div>`)];
}

function nameOf({ nemesis, kind }: StoredFault): Markup {
  return html`<strong>${nemesis}</strong> ${kind}`;
}

function row(fault: StoredFault, names: NodeNames): readonly Part[] {
  const { targets, fromMs, toMs, by, appliedMs, effect, uncounted, healed, story } = fault;
  const time = (ms: number | null): string => (ms === null ? 'never ended' : showTime(ms * 1e6, 2));
  const took = appliedMs && `in ${showMs(appliedMs[1] - appliedMs[0])}`;
  const means = [by, took].filter((part) => part !== undefined).join(', ');
  const evidence = Object.entries({
    Applied: means,
    'What happened': story,
    Effect: effect?.evidence,
    'Not counted': uncounted,
    Healing: healed?.evidence,
  }).flatMap(([name, text = '']) => (text === '' ? [] : html`<p><b>${name}:</b> ${text}</p>`));
  return [
    nameOf(fault),
    names.list(targets),
    html`<span class="n">${time(fromMs)} – ${time(toMs)}</span>`,
    uncounted === undefined ? observation(effect) : mark('unknown', 'not counted'),
    observation(healed),
    evidence.length > 0 && folded('details', evidence),
  ];
}

function observation(seen: StoredFault['effect']): Markup {
  if (seen === undefined) return mark('unknown');
  return seen.observed ? mark('ok', 'yes') : mark('unknown', 'not seen');
}
