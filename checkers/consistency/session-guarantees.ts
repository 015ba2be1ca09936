import { brief, noOrder, type Finding } from '../shared/brief.js';
import { edge, IN_SESSION, olderValueEdges, type Use } from '../shared/edges.js';
import { showOperation, showSpan, showValue } from '../shared/words.js';
import { anomalyOf, fromNowhere } from './blocks.js';
import type { Guarantee } from './levels.js';
import { demandsOf, type Reason } from './session-order.js';
import type { Register, Step, Steps, Version } from './steps.js';

/** The part of a span that names its process: `, process 3`. */
const PROCESS = /, process \d+/;

/**
 * Checks a session guarantee on one register with unique values. Returns the finding, or undefined if the guarantee
 * holds. The version order cannot be observed, so the guarantee holds if any version order satisfies it. A violation is
 * a cycle of constraints on that order.
 */
export function guaranteeFault(guarantee: Guarantee, history: Steps, register: Register): Finding | undefined {
  const nowhere = fromNowhere(history, register);
  if (nowhere !== undefined) return nowhere;
  const { graph, reasonOf } = demandsOf(guarantee, history, register);
  const cycle = graph.cycle();
  if (cycle === undefined) return undefined;
  const reals = register.versions.length;
  const start = cycle.findIndex((arc) => graph.from(arc) < reals);
  const demands: Demanded[] = [];
  let path: number[] = [];
  for (const arc of [...cycle.slice(start), ...cycle.slice(0, start)]) {
    path.push(arc);
    if (graph.to(arc) >= reals) continue;
    const version = (node: number): Version => history.versions[register.versions[node] as number] as Version;
    demands.push({
      ...reasonOf(path),
      older: version(graph.from(path[0] as number)),
      younger: version(graph.to(arc)),
    });
    path = [];
  }
  return inWords(guarantee, history, register, demands);
}

interface Demanded extends Reason {
  readonly older: Version;
  readonly younger: Version;
}

function inWords(guarantee: Guarantee, { steps }: Steps, register: Register, demands: readonly Demanded[]): Finding {
  // Start with the constraint to present as broken: one between two steps of a session, if there is one.
  const main = Math.max(
    0,
    demands.findIndex(({ earlier, later }) => earlier >= 0 && earlier !== later),
  );
  const ordered = [...demands.slice(main), ...demands.slice(0, main)];
  const step = (id: number): Step => steps[id] as Step;
  const because = ({ earlier, later, older, younger }: Demanded): string => {
    if (earlier < 0) return `${showValue(older.value)} is the initial value`;
    const a = step(earlier);
    if (earlier === later)
      return `${showOperation(a.operation)} replaced ${showValue(older.value)} with ${showValue(younger.value)}`;
    const b = step(later);
    const firstAct = act(a, older, guarantee !== 'monotonic-writes');
    const secondAct = act(b, younger, guarantee !== 'writes-follow-reads' && guarantee !== 'monotonic-writes');
    return `process ${a.session} ${firstAct} and later ${secondAct}`;
  };
  const [first, ...rest] = ordered as [Demanded, ...Demanded[]];
  const contrary = rest.map(
    (demand) =>
      `${showValue(demand.older.value)} is older than ${showValue(demand.younger.value)} (${because(demand)})`,
  );
  const message =
    rest.length === 0
      ? `A session saw its own write before making it: ${because(first)}.`
      : `A session violated ${guarantee}: ${because(first)}, ` +
        `so ${showValue(first.older.value)} should be older than ` +
        `${showValue(first.younger.value)}; but ${contrary.join(', and ')}.`;
  const operations = demands.flatMap(({ earlier, later }) =>
    earlier < 0 ? [] : [step(earlier).operation, step(later).operation],
  );
  // The latest constraint between two steps of a session is the broken one. The others show which value is older.
  const pairs = ordered.filter(({ earlier, later }) => earlier !== later).sort((a, b) => a.later - b.later);
  const last = pairs.pop();
  if (last === undefined) return anomalyOf(`not-${guarantee}`, noOrder(operations), message, operations, register);
  const verb = guarantee === 'read-your-writes' || guarantee === 'monotonic-writes' ? 'wrote' : 'saw';
  const value = rest.length === 0 ? 'that very value' : 'the newer value {0}';
  const a = step(last.earlier).operation;
  const b = step(last.later).operation;
  const sentence = brief(b, `{node} {did} after the same client ${verb} ${value}.`, last.older.value);
  const uses = ({ earlier, later, older, younger }: Demanded): readonly [Use, Use] => [
    { operation: step(earlier).operation, value: older.value },
    { operation: step(later).operation, value: younger.value },
  ];
  const isInitial = demands.some(({ earlier, older }) => earlier < 0 && older === last.younger);
  const edges =
    rest.length === 0
      ? [edge(a, b, IN_SESSION), edge(b, a, (x, y) => `${y} saw the value that ${x} wrote`)]
      : olderValueEdges(uses(last), pairs.map(uses), IN_SESSION, isInitial);
  return anomalyOf(`not-${guarantee}`, sentence, message, operations, register, edges);
}

/** Describes what a step did with a version, such as `read 7 (#10–#11)`. A cas both reads and writes. */
function act({ role, operation }: Step, { value }: Version, reading: boolean): string {
  const span = showSpan(operation).replace(PROCESS, '');
  if (role === 'cas') return `${reading ? 'saw' : 'wrote'} ${showValue(value)} by ${showOperation(operation)}`;
  return `${role === 'read' ? 'read' : 'wrote'} ${showValue(value)} (${span})`;
}
