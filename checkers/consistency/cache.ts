import { capitalized } from '../../src/internal.js';
import { brief, type Brief, type Finding } from '../shared/brief.js';
import { edge, IN_SESSION, olderValueEdges, type Use } from '../shared/edges.js';
import { showOperation, showSpan, showValue } from '../shared/words.js';
import { anomalyOf, type Block, type Blocks } from './blocks.js';
import { Digraph } from '../shared/digraph.js';
import { predecessors, type Register, type Step, type Steps } from './steps.js';

/**
 * Checks one register with unique values for cache consistency, also called coherence (Goodman, "Cache Consistency and
 * Sequential Consistency", 1989): is there a legal order of its operations that preserves each session's order?
 *
 * The check is exact. In a legal order, every block is contiguous and its layers appear in order. This gives two
 * constraints. Within a session, a step must not follow a step from a later layer of the same block. And a session that
 * moves from one block to another puts all of the first before all of the second. If both hold and the order of blocks
 * is acyclic, extend it to any total order, lay out each block by layer and each layer in session order. The result is
 * legal and preserves the sessions. Only adjacent steps of a session need to be compared, because the other constraints
 * follow. The check takes one pass and is linear in the number of steps.
 */
export function cacheFault(history: Steps, register: Register, { blocks, of, layer }: Blocks): Finding | undefined {
  const { steps } = history;
  const before = predecessors(steps, register.steps);
  const numbers = new Map<number, number>();
  const nodes: number[] = [];
  const nodeOf = (block: number): number => {
    const known = numbers.get(block);
    if (known !== undefined) return known;
    numbers.set(block, nodes.push(block) - 1);
    return nodes.length - 1;
  };
  for (const id of register.steps) nodeOf(of[id] as number);
  const graph = new Digraph(nodes.length);
  const first = nodes.findIndex((block) => blocks[block]?.head === -1);
  for (const [id, earlier] of before) {
    const from = of[earlier] as number;
    const to = of[id] as number;
    if (from === to) {
      if ((layer[earlier] as number) > (layer[id] as number)) return backwards(history, register, earlier, id);
    } else graph.edge(nodeOf(from), nodeOf(to), id);
  }
  if (first >= 0) for (let node = 0; node < nodes.length; node++) if (node !== first) graph.edge(first, node, -1);
  const cycle = graph.cycle();
  if (cycle === undefined) return undefined;
  const pairs = cycle.flatMap((arc) => {
    const later = graph.label(arc);
    return later < 0
      ? []
      : {
          earlier: before.get(later) as number,
          later,
          from: blocks[nodes[graph.from(arc)] as number] as Block,
          to: blocks[nodes[graph.to(arc)] as number] as Block,
        };
  });
  return crossed(history, register, pairs);
}

interface Pair {
  readonly earlier: number;
  readonly later: number;
  readonly from: Block;
  readonly to: Block;
}

function backwards({ steps, versions }: Steps, register: Register, earlier: number, later: number): Finding {
  const a = steps[earlier] as Step;
  const b = steps[later] as Step;
  const seen = showValue(versions[b.needs]?.value);
  const older =
    b.role === 'read' && a.needs !== b.makes
      ? `${seen} had been replaced by then`
      : 'the values require the opposite order';
  return anomalyOf(
    'backwards-in-session',
    afterInSession(versions, a, b, b.role === 'read' ? 'the newer value {0}' : '{0}, which depends on it'),
    `A session went back in time. It ran ${showOperation(a.operation)} ` +
      `and then ${showOperation(b.operation)}, but ${older}.`,
    [a.operation, b.operation],
    register,
    [
      edge(a.operation, b.operation, IN_SESSION),
      edge(b.operation, a.operation, (x, y) =>
        b.role === 'read'
          ? `${x} read ${seen}, which is older than the value of ${y}`
          : `${y} depends on the value that ${x} wrote`,
      ),
    ],
  );
}

function crossed({ steps, versions }: Steps, register: Register, pairs: readonly Pair[]): Finding {
  const name = ({ head }: Block): string => {
    const value =
      head < 0 ? versions[register.versions[0] as number]?.value : versions[(steps[head] as Step).makes]?.value;
    return head < 0 ? `the initial value ${showValue(value)}` : showValue(value);
  };
  const operations = pairs.flatMap(({ earlier, later }) => [
    (steps[earlier] as Step).operation,
    (steps[later] as Step).operation,
  ]);
  const reasons = pairs.map(({ earlier, later, from, to }) => {
    const a = steps[earlier] as Step;
    const b = steps[later] as Step;
    return (
      `one session ran ${showOperation(a.operation)} and then ${showOperation(b.operation)}, ` +
      `so ${name(from)} came before ${name(to)}`
    );
  });
  const last = pairs.find(({ to }) => to.head < 0) ?? pairs.reduce((a, b) => (b.later > a.later ? b : a));
  const heads = pairs.flatMap(({ from, to }) => [from.head, to.head]).filter((head) => head >= 0);
  const start = pairs.some(({ to }) => to.head === -1) ? ['the initial value comes first'] : [];
  const writes = [...new Set(heads)]
    .map((head) => (steps[head] as Step).operation)
    .filter((operation) => !operations.includes(operation));
  const sources =
    writes.length === 0 ? '' : ` (Written by: ${writes.map((operation) => showSpan(operation)).join('; ')}.)`;
  const use = (id: number): Use => {
    const { operation, role, needs, makes } = steps[id] as Step;
    return { operation, value: versions[role === 'read' ? needs : makes]?.value };
  };
  const uses = ({ earlier, later }: Pair): readonly [Use, Use] => [use(earlier), use(later)];
  const isInitial = use(last.later).value === versions[register.versions[0] as number]?.value;
  const premises = pairs.filter((pair) => pair !== last).map(uses);
  return anomalyOf(
    'no-order-of-writes',
    afterInSession(
      versions,
      steps[last.earlier] as Step,
      steps[last.later] as Step,
      last.to.head < 0 ? '{0}' : '{0}; no order of writes fits',
    ),
    `No order of the writes fits. ${capitalized([...reasons, ...start].join('; and '))}.${sources}`,
    [...operations, ...writes],
    register,
    olderValueEdges(uses(last), premises, IN_SESSION, isInitial),
  );
}

/** The brief of two steps of one session. In `what`, `{0}` is the value that the earlier one read or wrote. */
function afterInSession(versions: Steps['versions'], earlier: Step, later: Step, what: string): Brief {
  const [verb, version] = earlier.role === 'read' ? ['read', earlier.needs] : ['wrote', earlier.makes];
  return brief(later.operation, `{node} {did} after the same client ${verb} ${what}.`, versions[version]?.value);
}
