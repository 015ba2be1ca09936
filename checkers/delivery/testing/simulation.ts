/** Runs clients against a simulated broker, and records what they see. */
import { Random, type Key, type Op, type OpType } from '../../../src/internal.js';

/** An operation that a client asks for. */
export interface Call {
  readonly f: string;
  readonly value: unknown;
  readonly key?: Key | undefined;
  /** Does the next of the steps that come before `effect`. Returns false if none is left. */
  readonly advance?: () => boolean;
  /** What the broker does, at one instant. Returns the result, or a `Refusal`. */
  readonly effect: () => unknown;
  /** Called if the client gets no answer. */
  readonly onDoubt?: () => void;
  /** The value of a `fail` or `info`. Default: `value`. */
  readonly partialResult?: () => unknown;
}

/** The answer that ends an operation as `fail`. */
export class Refusal {
  constructor(readonly code: string) {}
}

/** What one process does: it yields calls and receives their results. An operation in doubt ends it. */
export type Script = Generator<Call, void, unknown>;

export interface Phase {
  readonly name: 'setup' | 'load' | 'final';
  readonly clients: number;
  /** In the load phase, a client whose script ends connects again as a new process. Otherwise it is done. */
  readonly script: (process: number, client: number) => Script;
}

export interface Broker {
  readonly phases: readonly Phase[];
  /** The broker notices that a process is gone, which can be long after it went. */
  readonly disconnect: (process: number) => void;
}

export interface Conditions<Bug extends string = string> {
  readonly seed: number | string;
  /** The number of operations in the load phase. */
  readonly operations: number;
  /** The share of operations without an answer. Each takes effect in time, late or never. */
  readonly doubt?: number;
  /** No two operations overlap. */
  readonly isSerial?: boolean;
  /** The history has nodes and the runner's notes, as that of `faultline test` does. */
  readonly isRun?: boolean;
  readonly bugs?: readonly Bug[];
}

/** The random choices of one history. */
export class Dice<Bug extends string = string> {
  readonly random: Random;
  /** How often a bug took effect. */
  struck = 0;

  constructor(readonly conditions: Conditions<Bug>) {
    this.random = Random.fromSeed(conditions.seed);
  }

  chance(share: number): boolean {
    return this.random.float() < share;
  }

  /** Whether a bug takes effect now. Ask only where it would show. */
  strikes(bug: Bug): boolean {
    if (this.conditions.bugs?.includes(bug) !== true || !this.chance(0.25)) return false;
    this.struck++;
    return true;
  }
}

interface Client {
  readonly number: number;
  process: number;
  script: Script;
  call?: Call | undefined;
  isApplied?: boolean;
  result?: unknown;
}

const NODES = ['n1', 'n2', 'n3'];

/** The events of all phases. Whatever is late takes effect before the next phase begins. */
export function* simulate({ phases, disconnect }: Broker, dice: Dice): Generator<Op> {
  const { operations, doubt = 0, isSerial = false, isRun = false } = dice.conditions;
  const late: (() => void)[] = [];
  let [index, processes] = [0, 0];
  const event = ({ process, number }: Client, type: OpType, { f, key }: Call, value: unknown, code?: string): Op => ({
    index,
    time: index++ * 1e6,
    process,
    type,
    f,
    value,
    ...(key !== undefined && { key }),
    ...(isRun && { node: NODES[number % NODES.length] as string }),
    ...(code !== undefined && { error: { code } }),
  });

  for (const { name, clients, script } of phases) {
    if (isRun && name !== 'setup')
      yield { index, time: index++ * 1e6, process: 'runner', type: 'info', f: 'phase', value: name };
    const connect = (number: number): Client => ({ number, process: processes, script: script(processes++, number) });
    const active = Array.from({ length: clients }, (_, number) => connect(number));
    const doubtNow = { setup: 0, load: doubt, final: doubt / 4 }[name];
    let [left, at] = [name === 'load' ? operations : Infinity, 0];
    while (active.length > 0) {
      if (late.length > 0 && dice.chance(0.1)) late.splice(dice.random.int(late.length), 1)[0]?.();
      if (!isSerial || active[at]?.call === undefined) at = dice.random.int(active.length);
      const client = active[at] as Client;
      const { call, process, result } = client;
      if (call === undefined) {
        const next = left > 0 ? client.script.next(result).value : undefined;
        if (next !== undefined) {
          left--;
          Object.assign(client, { call: next, isApplied: false });
          yield event(client, 'invoke', next, next.value);
        } else {
          late.push(() => disconnect(process));
          if (name === 'load' && left > 0) active[at] = connect(client.number);
          else active.splice(at, 1);
        }
      } else if (dice.chance(doubtNow / 2)) {
        // An operation gets here at each of its turns, before and after its effect.
        const isLate = client.isApplied !== true && dice.chance(0.6);
        late.push(() => {
          if (isLate) call.effect();
          disconnect(process);
        });
        call.onDoubt?.();
        yield event(client, 'info', call, call.partialResult?.() ?? call.value, 'timeout');
        active[at] = connect(client.number);
      } else if (client.isApplied !== true) {
        if (call.advance?.() !== true) Object.assign(client, { isApplied: true, result: call.effect() });
      } else {
        client.call = undefined;
        yield result instanceof Refusal
          ? event(client, 'fail', call, call.partialResult?.() ?? call.value, result.code)
          : event(client, 'ok', call, result);
      }
    }
    for (const settle of late.splice(0)) settle();
  }
}
