import {
  abandonsWrites,
  plural,
  type Anomaly,
  type CheckContext,
  type History,
  type RecordedFault,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import type { Layout } from '../shared/layout.js';
import { failoverEvidence } from './failover-evidence.js';
import type { Leadership } from './failovers.js';
import { events, name, tookEffect } from './fault-words.js';
import { fewWrites } from './few-writes.js';
import { oneShard, sparedData } from './spared-data.js';
import { uncountedFaults } from './uncounted.js';

/** The evidence that the faults put the system to the test. */
export interface Earned {
  /** What keeps the run from being valid. */
  readonly gaps: readonly Anomaly[];
  readonly warnings: readonly Anomaly[];
  /** The optional nemeses none of whose faults counts. */
  readonly unreached: readonly string[];
  readonly notes: readonly Anomaly[];
  readonly hasFailedOver: boolean;
  /** For the checker's summary. */
  readonly phrases: readonly string[];
  /** `uncounted` has the reasons by the event that started the fault. */
  readonly details: { readonly failoverEvidence: string; readonly uncounted: Readonly<Record<number, string>> };
}

/** Returns undefined if the plan has no `timing`, because nothing then says what to expect of a failover. */
export function earned(
  history: History,
  all: readonly RecordedFault[],
  layout: Layout,
  leadership: Leadership,
  context: CheckContext,
): Earned | undefined {
  const { timing, optionalNemeses = [] } = context;
  if (timing === undefined) return undefined;
  const faults = all.filter(tookEffect);
  const course = { ...leadership, faults, layout };
  const { words, gap } = failoverEvidence(course, timing, context);
  const uncounted = uncountedFaults(history, course, timing);
  const notes = [...uncounted].map(([fault, why]): Anomaly => ({
    kind: 'uncounted',
    message: `${name(fault)} does not count: ${why}`,
    ops: events(fault),
  }));
  const isHarmless = (nemesis: string): boolean =>
    faults.every((fault) => fault.nemesis !== nemesis || uncounted.has(fault));
  const harmless = [...new Set(faults.map(({ nemesis }) => nemesis))].filter(isHarmless);
  // A run with rounds does not promise to test every nemesis.
  const unreached = harmless.filter((nemesis) => optionalNemeses.includes(nemesis));
  const required = harmless.filter((nemesis) => !optionalNemeses.includes(nemesis));

  const gaps = gap === undefined ? [] : [gap];
  const [example] = notes;
  const atNodes = faults.filter((fault) => !abandonsWrites(fault));
  // Faults for single calls and messages nearly always take effect, so they cannot stand in for the others.
  const lasting = atNodes.filter(({ hits }) => hits === undefined);
  const nothingCounts = example !== undefined && uncounted.size === lasting.length;
  if (nothingCounts) gaps.push(noFaultCounts(example));
  const counted = faults.filter((fault) => !uncounted.has(fault));
  if (context.hasFixedLoad !== true) {
    const hitting = atNodes.filter((fault) => !uncounted.has(fault));
    const shortages = [fewWrites(history, counted), oneShard(history, layout), sparedData(hitting, layout, context)];
    gaps.push(...shortages.filter((shortage) => shortage !== undefined));
  }
  const reasons = Object.fromEntries([...uncounted].map(([{ startIndex }, why]) => [startIndex, why]));
  return {
    gaps,
    warnings: nothingCounts ? [] : required.map(uncountedNemesis),
    unreached,
    notes,
    hasFailedOver: course.failovers.length > 0,
    phrases: [
      ...(uncounted.size === 0 ? [] : [`${plural(uncounted.size, 'of them does', 'of them do')} not count`]),
      words,
    ],
    details: { failoverEvidence: words, uncounted: reasons },
  };
}

function noFaultCounts(example: Anomaly): Anomaly {
  return {
    ...example,
    kind: 'nothing-counts',
    brief: 'The faults were too short or too early to expose a bug.',
    message: `no fault counts. For example, ${example.message}`,
  };
}

function uncountedNemesis(nemesis: string): Anomaly {
  return {
    kind: 'nemesis-uncounted',
    message: `no ${nemesis} fault counts`,
    brief: `No ${shorten(nemesis, 28)} fault could have exposed a bug. The report says why.`,
    ops: [],
  };
}
