import type { Statement, StatementGate, StatementTap } from '../../../src/internal.js';
import { allOf } from '../async.js';
import type { Calls, Message } from '../helpers/requests.js';
import { tapEventSchema, type TAP_REQUESTS, type TapEvent, type TapSetup } from './requests.js';

export type TapAgent = Calls<typeof TAP_REQUESTS>;

interface Watch {
  readonly gate: StatementGate;
  /** By their IDs. */
  readonly unanswered: Map<string, Statement>;
}

/** The controller's side of the proxies in the agents of an application's databases. */
export class AgentTap implements StatementTap {
  readonly #agents: TapAgent[] = [];
  readonly #obstacles = new Set<string>();
  #watch: Watch | undefined;

  async open(agent: TapAgent, setup: TapSetup): Promise<void> {
    await agent.tap(setup);
    this.#agents.push(agent);
  }

  addObstacle(clause: string): void {
    this.#obstacles.add(clause);
  }

  /** Takes an event of an agent. The gate is called at once, so that it sees the events in their order. */
  hear(agent: TapAgent, message: Message): void {
    const watch = this.#watch;
    // The end of a watch has released whatever was still on its way here.
    if (watch === undefined) return;
    const event = tapEventSchema.parse(message);
    const statementId = event.step === 'sent' ? event.statement.id : event.statementId;
    void decide(event, watch)
      .then((fate) => agent.release({ step: event.step, statementId, fate }))
      // The loss of an agent ends the run anyway.
      .catch(() => undefined);
  }

  async obstacles(): Promise<readonly string[]> {
    const ofProxies = await allOf(this.#agents.map((agent) => agent.tapObstacles()));
    return [...new Set([...this.#obstacles, ...ofProxies.flat()])];
  }

  async watch(gate: StatementGate): Promise<AsyncDisposable> {
    this.#watch = { gate, unanswered: new Map() };
    try {
      await allOf(this.#agents.map((agent) => agent.watchStatements()));
    } catch (error) {
      await this.#unwatch().catch(() => undefined);
      throw error;
    }
    return { [Symbol.asyncDispose]: () => this.#unwatch() };
  }

  async #unwatch(): Promise<void> {
    this.#watch = undefined;
    await allOf(this.#agents.map((agent) => agent.unwatchStatements()));
  }
}

async function decide(event: TapEvent, { gate, unanswered }: Watch): Promise<'pass' | 'cut'> {
  if (event.step === 'sent') {
    unanswered.set(event.statement.id, event.statement);
    await gate.sent(event.statement);
    return 'pass';
  }
  const statement = unanswered.get(event.statementId);
  unanswered.delete(event.statementId);
  return statement === undefined ? 'pass' : gate.answered(statement, event.reply);
}
