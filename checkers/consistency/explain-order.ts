import type { AnomalyEdge, Operation } from '../../src/internal.js';
import { brief, noOrder, type Finding } from '../shared/brief.js';
import { edge as edgeOf, IN_SESSION } from '../shared/edges.js';
import { listOf, showCall, showOperation, showValue } from '../shared/words.js';
import { anomalyOf, type Block, type Blocks } from './blocks.js';
import { EDGE } from './demands.js';
import type { Digraph } from '../shared/digraph.js';
import type { Step, Steps } from './steps.js';

/** What a step did to the value that it found. */
const DID_TO_VALUE = { read: 'read', cas: 'replaced', write: 'overwrote' } as const;

/** The message proves at most this many derived constraints and only counts the rest. */
const MAX_PROOFS = 6;

/** Explains a cycle of ordering constraints, with proofs of the derived ones. */
export function explainCycle(cycle: readonly number[], graph: Digraph, history: Steps, blocks: Blocks): Finding {
  const teller = new Teller(graph, history, blocks);
  const open = cycle.filter((edge) => graph.label(edge) === EDGE.apart);
  const story = teller.tell(cycle);
  const proofs: string[] = [];
  const seen = new Set(open);
  let more = 0;
  for (const edge of open) {
    const { from, to } = teller.blocksOf(edge);
    const path = graph.path(from.head, teller.endOf(to), (e) => e < edge) ?? [];
    if (proofs.length < MAX_PROOFS)
      proofs.push(`${teller.name(from)} came before ${teller.name(to)}: ${teller.tell(path)}`);
    else more++;
    for (const used of path) {
      if (graph.label(used) !== EDGE.apart || seen.has(used)) continue;
      seen.add(used);
      open.push(used);
    }
  }
  if (more > 0) proofs.push(`and ${more} more of this kind`);
  const because = proofs.length === 0 ? '' : ` The values must be in that order because ${proofs.join('; ')}.`;
  return anomalyOf(
    'no-order-of-operations',
    noOrder([...teller.mentioned]),
    `No order fits, because these operations must precede each other in a cycle: ${story}.${because}`,
    teller.mentioned,
    undefined,
    [...teller.edges.values()],
  );
}

/** Reports how far an exhaustive search got. Used when there is no cycle to show. */
export function explainExhausted({ steps }: Steps, placed: number, of: number, stuck: readonly number[]): Finding {
  const operations = stuck.map((id) => (steps[id] as Step).operation);
  const next =
    operations.length === 0
      ? 'no operation can follow'
      : `the next candidates are ${listOf(operations.map(showOperation))}, and each leads to a dead end`;
  return anomalyOf(
    'no-order-of-operations',
    brief(
      operations[0] ?? (steps.at(-1) as Step).operation,
      'No order fits all operations; the longest ends before {node} {did}.',
    ),
    `No order fits all operations. At most ${placed} of ${of} can be ordered. After that, ${next}.`,
    operations,
  );
}

class Teller {
  readonly mentioned = new Set<Operation>();
  /** The edges between the steps that have been described, one for each pair. */
  readonly edges = new Map<string, AnomalyEdge>();
  readonly #graph: Digraph;
  readonly #history: Steps;
  readonly #blocks: Blocks;

  constructor(graph: Digraph, history: Steps, blocks: Blocks) {
    this.#graph = graph;
    this.#history = history;
    this.#blocks = blocks;
  }

  blocksOf(edge: number): { readonly from: Block; readonly to: Block } {
    const from = this.#blocks.blocks[this.#graph.from(edge) - this.#history.steps.length] as Block;
    return { from, to: this.#blocks.blocks[this.#blocks.of[this.#graph.to(edge)] as number] as Block };
  }

  endOf({ members }: Block): number {
    return this.#history.steps.length + (this.#blocks.of[members[0] as number] as number);
  }

  name({ head, register, members }: Block): string {
    const { steps, versions, registers } = this.#history;
    const { key, versions: versionIds } = registers[register] as (typeof registers)[number];
    const value = showValue(versions[head < 0 ? (versionIds[0] as number) : (steps[head] as Step).makes]?.value);
    const more = members.some((id) => steps[id]?.role === 'cas') ? ' (and its cas successors)' : '';
    return `${head < 0 ? 'the initial value ' : ''}${value}${key === undefined ? '' : ` of ${key}`}${more}`;
  }

  /** Describes the steps of a path and why each precedes the next. A cycle is rotated to start at a step. */
  tell(path: readonly number[]): string {
    const { steps } = this.#history;
    const start = Math.max(
      0,
      path.findIndex((edge) => this.#graph.from(edge) < steps.length),
    );
    const rotated = [...path.slice(start), ...path.slice(0, start)];
    rotated.forEach((edge, i) => this.#link(edge, rotated[i - 1] ?? edge));
    return rotated.flatMap((edge) => this.#hop(edge) ?? []).join('; ');
  }

  /** Records an edge that ends at a step. One that leaves the end of a block continues the edge `before` it. */
  #link(edge: number, before: number): void {
    const { steps, versions } = this.#history;
    const label = this.#graph.label(edge);
    const from = steps[this.#graph.from(edge)] ?? steps[this.#graph.from(before)];
    const to = steps[this.#graph.to(edge)];
    if (from === undefined || to === undefined) return;
    const { key } = from.operation.invoke;
    const value = showValue(versions[from.role === 'read' ? from.needs : from.makes]?.value);
    const did = `${from.role === 'read' ? 'read' : 'wrote'} ${value}${key === undefined ? '' : ` on ${key}`}`;
    const made = edgeOf(
      from.operation,
      to.operation,
      label === EDGE.session ? IN_SESSION : (a, b) => `${a} ${did}, which ${b} ${DID_TO_VALUE[to.role]}`,
    );
    if (!this.edges.has(`${made.from} ${made.to}`)) this.edges.set(`${made.from} ${made.to}`, made);
  }

  #hop(edge: number): string | undefined {
    const from = this.#graph.from(edge);
    const to = this.#graph.to(edge);
    const next = this.#history.steps[to] as Step;
    switch (this.#graph.label(edge)) {
      case EDGE.session:
        return `${this.#show(from)}, then in the same session ${this.#show(to)}`;
      case EDGE.source:
        return `${this.#show(from)}, whose value ${this.#show(to)} ${next.role === 'cas' ? 'replaced' : 'read'}`;
      case EDGE.replaced:
        return `${this.#show(from)}, whose value ${this.#show(to)} replaced`;
      case EDGE.end:
        // This edge stays inside the block, and its step has already been described.
        return undefined;
      default: {
        const block = this.#blocks.blocks[from - this.#history.steps.length] as Block;
        return `${this.name(block)} was last seen before ${this.#show(to)}`;
      }
    }
  }

  /** Describes a step in full on first mention, and by its event number afterward. */
  #show(id: number): string {
    const { operation } = this.#history.steps[id] as Step;
    const { invoke } = operation;
    const key = invoke.key === undefined ? '' : ` on ${invoke.key}`;
    if (this.mentioned.has(operation)) return `#${invoke.index}`;
    this.mentioned.add(operation);
    return `${showCall(operation)}${key}${showOperation(operation).slice(showCall(operation).length)}`;
  }
}
