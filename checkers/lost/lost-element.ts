import { answeredBy, NS_PER_S, type Key, type Operation } from '../../src/internal.js';

/** A write that no node shows this long after its acknowledgment counts as lost, not as late. */
const OVERDUE_NS = 5 * NS_PER_S;

/** An acknowledged addition whose element is in none of the final reads. */
export interface LostElement {
  readonly add: Operation;
  /** When and by which node `add` was acknowledged, if it is costly to build. */
  readonly acknowledgment?: { readonly time: number; readonly node: string | undefined };
  readonly key: Key | undefined;
  /** A final read that is missing the element. */
  readonly read: Operation;
  /** Whether an earlier read contained it. */
  readonly wasRead: boolean;
  /** For a transaction: the list or register, and what it wrote there. In a table, `value` names the change. */
  readonly step?: {
    readonly name: unknown;
    readonly value: unknown;
    readonly isList: boolean;
    readonly isTable?: boolean;
  };
  /** For a register that is written on its own: what `add` wrote, and whether `read` is the first after a restart. */
  readonly register?: { readonly value: unknown; readonly atRestart?: boolean };
  /** Set if nodes that only lag would have given the same final reads. */
  readonly mayBeLate?: boolean;
}

/** Whether a read began at least `OVERDUE_NS` after a write was acknowledged. */
export function isLongAfter(read: Operation, { invoke, completion = invoke }: Operation): boolean {
  return read.invoke.time - completion.time >= OVERDUE_NS;
}

export function timeOf(element: LostElement): number {
  return (element.acknowledgment ?? element.add.completion ?? element.add.invoke).time;
}

export function nodeOf(element: LostElement): string | undefined {
  return element.acknowledgment === undefined ? answeredBy(element.add) : element.acknowledgment.node;
}
