import type { Node } from '../../src/control/cluster.js';
import { isRefusal } from '../../src/history/answered.js';
import type { Call, Client, Outcome } from '../../src/plugin/client.js';

/** A call that has got no answer, and the node of its client. */
export interface UnservedCall {
  readonly call: Call;
  readonly home: Node;
}

/** What the clients of one node have met. */
interface Account {
  /** The latest call of each operation, unless it was answered. */
  readonly open: Map<string, Call>;
  latest?: Call;
  /** How many calls in a row have failed definitely. */
  failures: number;
}

/** More failures in a row than bad luck explains. */
const STREAK = 10;

/** A refusal is an answer. A lock, for example, is granted only to the first client that asks. */
export function isAnswer({ f }: Call, outcome: Outcome): boolean {
  return outcome.type === 'ok' || (outcome.type === 'fail' && isRefusal(f, outcome.error));
}

/** Keeps track of the calls that the clients of a run are still owed. */
export class UnservedCalls {
  readonly #accounts = new Map<Node, Account>();

  /** `onSuccess` learns of each call that has succeeded. If it throws, so does the call. */
  constructor(private readonly onSuccess?: (call: Call, home: Node) => void) {}

  get all(): readonly UnservedCall[] {
    return [...this.#accounts].flatMap(([home, { open }]) => [...open.values()].map((call) => ({ call, home })));
  }

  /** A call at a node whose clients have failed for a while. A client keeps its connection after such a failure. */
  get failingOnOldConnection(): UnservedCall | undefined {
    return this.all.find(({ home }) => this.#accountOf(home).failures >= STREAK);
  }

  /** Opens a client whose calls are tracked. If it cannot be opened, the node's latest call stands for the next. */
  async track(home: Node, open: () => Promise<Client>): Promise<Client> {
    const account = this.#accountOf(home);
    const { latest } = account;
    const standsIn = latest !== undefined && !account.open.has(latest.f);
    if (standsIn) account.open.set(latest.f, latest);
    const { onSuccess } = this;
    const client = await open();
    if (standsIn && account.open.get(latest.f) === latest) account.open.delete(latest.f);
    return {
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
      invoke(call, signal) {
        account.open.set(call.f, (account.latest = call));
        return client.invoke(call, signal).then((outcome) => {
          const isServed = isAnswer(call, outcome);
          if (isServed) account.open.delete(call.f);
          account.failures = outcome.type === 'fail' && !isServed ? account.failures + 1 : 0;
          if (outcome.type === 'ok') onSuccess?.(call, home);
          return outcome;
        });
      },
    };
  }

  #accountOf(node: Node): Account {
    return this.#accounts.getOrInsertComputed(node, () => ({ open: new Map(), failures: 0 }));
  }
}
