// One node's copy of a shard. It connects the log to the state, and has a Leader while it leads.
import { startChores } from './chores.mjs';
import { Journal } from './journal.mjs';
import { Leader } from './leader.mjs';
import { Raft } from './raft.mjs';
import { ShardState } from './shard-state.mjs';

export class Replica {
  #state;
  #leader;

  constructor({ machine, shard, layout, router, bugs, dataDir }) {
    Object.assign(this, { machine, shard, layout, router, bugs });
    this.reset();
    this.raft = new Raft({
      machine,
      bugs,
      replica: this,
      peers: layout.membersOf(shard).filter((member) => member !== machine.node),
      journal: new Journal(machine, `${dataDir}/${shard}.jsonl`),
      send: (peer, message) => machine.send(peer, { ...message, shard }),
    });
  }

  status() {
    const { role, leader, journal, commit } = this.raft;
    return { role, leader, term: journal.term, gauges: { commit, keys: this.#state.versions.size } };
  }

  /** Resolves to `{ result }`, or to `{ leader }` if another node must be asked. A missing result is no answer. */
  async answer(request) {
    if (this.#leader === undefined) return { leader: this.raft.leader };
    return { result: await this.#leader.answer(request) };
  }

  reset() {
    this.#state = new ShardState(this);
  }

  apply(command) {
    this.#leader?.wake();
    return this.#state[command.type](command);
  }

  lead() {
    const { machine, raft, router, bugs } = this;
    this.#leader = new Leader({ machine, raft, router, bugs, state: this.#state });
    machine.write(`${this.shard}: leading in term ${this.#leader.term}, log ends at ${raft.journal.last}\n`);
    void this.#leader.start();
    startChores(this.#leader);
  }

  resign() {
    this.machine.write(`${this.shard}: no longer leading in term ${this.#leader.term}\n`);
    this.#leader.isDeposed = true;
    this.#leader.wake();
    this.#leader = undefined;
  }
}
