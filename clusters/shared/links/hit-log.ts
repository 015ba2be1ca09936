import type { AgentHit, AgentHits } from '../helpers/agent-requests.js';

/** The log keeps at most this many hits until `take` is called. Further ones are only counted. */
const MOST_KEPT = 10_000;

/** The number of a peer's messages that were cut and held. */
export interface HitCounts {
  readonly cut: number;
  readonly held: number;
}

/** The messages that the queue program has hit. The log outlives the program. */
export class HitLog {
  readonly #hits: AgentHit[] = [];
  readonly #counts = new Map<string, HitCounts>();

  /** Records a `hit` line of the program; see nfqueue/messages.py. */
  add(line: string): void {
    const [, queue, atMs, holdMs, isReply, port, head = ''] = line.split(' ');
    const from = `n${queue}`;
    const isCut = Number(holdMs) === 0;
    const { cut, held } = this.countsFrom(from);
    this.#counts.set(from, isCut ? { cut: cut + 1, held } : { cut, held: held + 1 });
    if (this.#hits.length >= MOST_KEPT) return;
    this.#hits.push({
      from,
      atMs: Number(atMs),
      ...(isCut ? {} : { holdMs: Number(holdMs) }),
      isReply: isReply === '1',
      port: Number(port),
      head: Buffer.from(head, 'hex').toString('latin1'),
    });
  }

  /** Returns the hits since the last call. The program reads the same monotonic clock as this process. */
  take(): AgentHits {
    return { nowMs: Number(process.hrtime.bigint()) / 1e6, hits: this.#hits.splice(0) };
  }

  countsFrom(peer: string): HitCounts {
    return this.#counts.get(peer) ?? { cut: 0, held: 0 };
  }
}
