import type { StoredResults } from '../../store/schema.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { showCount, showMs } from '../../shared/text.js';
import { html, type Markup } from './escape.js';
import { outcomeOf, OUTCOME_NAMES, type Operations } from './operations.js';
import { tableOf } from './tables.js';

const QUANTILES = [0.5, 0.9, 0.99, 0.999] as const;

/**
 * How many operations ended how, and how long they took, by function and outcome; and what clients had of the service.
 */
export function latenciesSection({ list }: Operations, { figures }: StoredResults): Markup {
  const took = new Map<string, number[]>();
  for (const operation of list) {
    const { invoke, completion } = operation;
    const name = `${invoke.f}\n${outcomeOf(operation)}`;
    const group = took.get(name) ?? [];
    if (group.length === 0) took.set(name, group);
    group.push(((completion?.time ?? invoke.time) - invoke.time) / NS_PER_MS);
  }
  const functions = [...new Set(list.map(({ invoke }) => invoke.f))].sort();
  const rows = functions.flatMap((f) =>
    OUTCOME_NAMES.flatMap((outcome) => {
      const sorted = took.get(`${f}\n${outcome}`)?.sort((a, b) => a - b);
      if (sorted === undefined) return [];
      const quantiles = [
        ...QUANTILES.map((q) => sorted[Math.min(sorted.length - 1, Math.floor(q * sorted.length))] ?? null),
        sorted.at(-1) ?? null,
      ];
      return [
        [
          html`<code>${f}</code>`,
          html`<span class="mark ${outcome}">${outcome}</span>`,
          showCount(sorted.length),
          ...quantiles.map((ms) => (outcome === 'open' ? '–' : showMs(ms))),
        ],
      ];
    }),
  );
  if (rows.length === 0)
    return html`<section id="latencies"><h2>Operations and latencies</h2><p>No operation was recorded.</p></section>`;
  return html`<section id="latencies"><h2>Operations and latencies</h2>${serviceWords(figures)}${tableOf('Operations by function and outcome', ['operation', 'outcome', 'count', 'p50', 'p90', 'p99', 'p99.9', 'max'], rows, 2)}</section>`;
}

function serviceWords(figures: StoredResults['figures']): Markup | undefined {
  if (figures === undefined) return undefined;
  const percent = (share: number): string => `${(share * 100).toFixed(share > 0.99 && share < 1 ? 2 : 1)} %`;
  const words = [
    ...(figures.okPerSecond === null
      ? []
      : [`${showCount(figures.okPerSecond)} operations a second succeeded under load.`]),
    ...(figures.okDuringFaults === null || figures.okOtherwise === null
      ? []
      : [
          `While faults were in force ${percent(figures.okDuringFaults)} succeeded, ` +
            `otherwise ${percent(figures.okOtherwise)}.`,
        ]),
    ...(figures.recoveryMs === null
      ? []
      : [`After healing everything was served again within ${showMs(figures.recoveryMs)}.`]),
  ];
  return words.length === 0 ? undefined : html`<p>${words.join(' ')}</p>`;
}
