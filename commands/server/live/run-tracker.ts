import { nemesisIn } from '../../../src/history/faults.js';
import { phaseOf } from '../../../src/history/notes.js';
import type { Op, OpType } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { parseOpLine } from '../../../runner/formats/parse-op.js';
import { Tally, type Happening } from '../../../runner/report/console/tally.js';
import { FILES } from '../../../runner/store/run-folder.js';
import type { Range } from '../line-chart.js';
import { NodeNames } from '../../../runner/store/node-names.js';
import type { StoredPlan } from '../../../runner/store/schema.js';

/** Follows the phases and faults of a run event by event. Times are seconds since the load began. */
export class RunTracker {
  readonly tally: Tally;
  /** Undefined before the first phase. */
  phase: string | undefined;
  #loadStart: number | undefined;
  readonly #endedFaults: Range[] = [];

  constructor(plan?: StoredPlan) {
    this.tally = new Tally(plan && NodeNames.ofPlan(plan));
  }

  /** The time of the latest event. */
  get seconds(): number {
    return this.secondsAt(this.tally.time);
  }

  get loadEnded(): boolean {
    return this.#loadStart !== undefined && this.phase !== 'load';
  }

  /** Converts a time of the history. Everything before the load is at zero. */
  secondsAt(time: number): number {
    return Math.max(0, time - (this.#loadStart ?? time)) / NS_PER_S;
  }

  /** All faults so far. Active faults extend to the latest event. */
  faults(): readonly Range[] {
    return [...this.#endedFaults, ...[...this.tally.faults.values()].map((fault) => this.#untilNow(fault))];
  }

  add(op: Op): void {
    const nemesis = nemesisIn(op) ?? '';
    const fault = this.tally.faults.get(nemesis);
    this.tally.add(op);
    if (fault !== undefined && fault !== this.tally.faults.get(nemesis)) this.#endedFaults.push(this.#untilNow(fault));
    this.phase = phaseOf(op) ?? this.phase;
    if (this.phase === 'load') this.#loadStart ??= op.time;
  }

  #untilNow({ time, words }: Happening): Range {
    return { from: this.secondsAt(time), to: this.seconds, label: words };
  }
}

/** How the journal begins the line of a client's event. */
const CLIENT_EVENT = /^\{"index":(\d+),"time":(\d+),"process":(\d+),"type":"(invoke|ok|fail|info)"/;

/** Like `parseEvent`, but several times as fast, because it may leave out what a client's operation was. */
export function skimEvent(line: string): Op | undefined {
  const [, index, time, process, type] = CLIENT_EVENT.exec(line) ?? [];
  if (type === undefined || line.includes('"pauseMs"')) return parseEvent(line);
  return {
    index: Number(index),
    time: Number(time),
    process: Number(process),
    type: type as OpType,
    f: '',
    value: null,
  };
}

/** Parses a line of a history. Malformed lines are skipped, because these events are only displayed, not checked. */
export function parseEvent(line: string): Op | undefined {
  try {
    const { index = 0, time = 0, key, node, error, ...event } = parseOpLine(line, { file: FILES.history, line: 0 });
    return {
      ...event,
      index,
      time,
      ...(key === undefined ? {} : { key }),
      ...(node === undefined ? {} : { node }),
      ...(error === undefined ? {} : { error }),
    };
  } catch {
    return undefined;
  }
}
