/** Plays recorded conversations through a dialect, without sockets. */
import { setImmediate as turn } from 'node:timers/promises';
import fc from 'fast-check';
import { expect } from 'vitest';
import type { Reply, Statement, StatementGate, StatementValue } from '../../../../src/internal.js';
import { Exchange, type Side, type Watch } from '../exchange.js';
import type { Outlet } from '../lane.js';
import type { Dialect } from '../reader.js';

export type Script = readonly { readonly from: Side; readonly bytes: Buffer }[];

export interface Seen {
  readonly text: string;
  readonly values: readonly StatementValue[];
  reply?: Reply;
}

export const client = (...parts: readonly Buffer[]) => ({ from: 'client', bytes: Buffer.concat(parts) }) as const;
export const server = (...parts: readonly Buffer[]) => ({ from: 'server', bytes: Buffer.concat(parts) }) as const;

/** One connection whose gate records everything and holds nothing. TLS counts as ended by the proxy. */
export class Stage {
  readonly statements: Seen[] = [];
  readonly obstacles: string[] = [];
  /** By the side that sent them. */
  readonly delivered: Record<Side, Buffer[]> = { client: [], server: [] };
  readonly exchange: Exchange;
  #watch: Watch | undefined;

  constructor(dialect: Dialect, isLoopback = true) {
    const outlet = (from: Side): Outlet => ({ write: (bytes) => this.delivered[from].push(bytes), close: () => {} });
    this.exchange = new Exchange(dialect, {
      outlets: { client: outlet('server'), server: outlet('client') },
      isLoopback,
      watch: () => this.#watch,
      statement: (text, values) => this.#record(text, values),
      gaveUp: (clause) => void (clause !== undefined && this.obstacles.push(clause)),
      login: () => {},
    });
  }

  /** Begins to watch. A test can replace parts of the gate. */
  watch(changes: Partial<StatementGate> = {}): this {
    const answered: StatementGate['answered'] = async (statement, reply) => {
      (this.statements[Number(statement.id)] as Seen).reply = reply;
      return changes.answered?.(statement, reply) ?? 'pass';
    };
    this.#watch = { gate: { sent: async (statement) => changes.sent?.(statement), answered } };
    return this;
  }

  stopWatching(): void {
    this.#watch = undefined;
    this.exchange.release();
  }

  send(from: Side, bytes: Buffer): void {
    const unread = this.exchange.receive(from, bytes);
    if (unread !== undefined && unread.length > 0) this.send(from, unread);
  }

  /** Sends the script in chunks of these sizes, over and over, and waits for the gate. */
  async play(script: Script, sizes: readonly number[] = [Infinity]): Promise<this> {
    for (const { from, bytes } of split(script, sizes)) this.send(from, bytes);
    await turn();
    return this;
  }

  output(from: Side): Buffer {
    return Buffer.concat(this.delivered[from]);
  }

  #record(text: string, values: readonly StatementValue[]): Statement {
    const id = String(this.statements.push({ text, values }) - 1);
    return { id, connection: '1', database: 'db', protocol: 'postgres', text, values };
  }
}

/** The statements and replies that a gate sees in the script. */
export async function statementsOf(dialect: Dialect, script: Script): Promise<readonly Seen[]> {
  return (await new Stage(dialect).watch().play(script)).statements;
}

export const inputOf = (script: Script, side: Side): Buffer =>
  Buffer.concat(script.filter(({ from }) => from === side).map(({ bytes }) => bytes));

function split(script: Script, sizes: readonly number[]): Script {
  let next = 0;
  return script.flatMap(({ from, bytes }) => {
    const chunks = [];
    for (let start = 0; start < bytes.length;) {
      const end = start + (sizes[next++ % sizes.length] ?? Infinity);
      chunks.push({ from, bytes: bytes.subarray(start, end) });
      start = end;
    }
    return chunks;
  });
}

const SIZES = fc.array(fc.oneof(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: 300 })), { minLength: 1 });
const DAMAGE = fc.record({
  turn: fc.nat(),
  at: fc.nat(),
  removed: fc.nat(4),
  inserted: fc.uint8Array({ maxLength: 4 }),
});

/**
 * Checks a script in which each side waits for the other between its turns, and which ends with a whole message.
 * However it is split, damaged or watched, the same bytes must come out, and splitting must not change what is seen.
 */
export async function checkStreams(dialect: Dialect, script: Script, numRuns = 60): Promise<void> {
  await checkNothingStalls(dialect, script);
  const splitting = fc.asyncProperty(SIZES, fc.array(DAMAGE, { maxLength: 3 }), async (sizes, damages) => {
    const damaged = damages.reduce(damage, script);
    const whole = await new Stage(dialect).watch().play(damaged);
    const pieces = await new Stage(dialect).watch().play(damaged, sizes);
    expect(pieces.statements).toEqual(whole.statements);
    for (const lane of Object.values(pieces.exchange.lanes)) lane.close('end');
    expectSameBytes(pieces, damaged);
    expectSameBytes(await new Stage(dialect).play(damaged, sizes), damaged);
  });
  await fc.assert(splitting, { numRuns });
  await checkLateGate(dialect, script, numRuns);
}

async function checkNothingStalls(dialect: Dialect, script: Script): Promise<void> {
  const stage = new Stage(dialect).watch();
  for (const [index, next] of script.entries()) {
    await stage.play([next]);
    expectSameBytes(stage, script.slice(0, index + 1));
  }
}

/** A gate that begins to watch at any byte sees the last statements, and nothing waits for it in vain. */
async function checkLateGate(dialect: Dialect, script: Script, numRuns: number): Promise<void> {
  const texts = (await statementsOf(dialect, script)).map(({ text }) => text);
  const lateGate = fc.asyncProperty(SIZES, fc.nat(), async (sizes, moment) => {
    const chunks = split(script, sizes);
    const stage = await new Stage(dialect).play(chunks.slice(0, moment % chunks.length));
    await stage.watch().play(chunks.slice(moment % chunks.length));
    expect(stage.statements.map(({ text }) => text)).toEqual(texts.slice(texts.length - stage.statements.length));
    expectSameBytes(stage, script);
  });
  await fc.assert(lateGate, { numRuns });
}

function damage(script: Script, change: typeof DAMAGE extends fc.Arbitrary<infer T> ? T : never): Script {
  return script.map(({ from, bytes }, index) => {
    if (index !== change.turn % script.length) return { from, bytes };
    const at = change.at % (bytes.length + 1);
    return {
      from,
      bytes: Buffer.concat([bytes.subarray(0, at), change.inserted, bytes.subarray(at + change.removed)]),
    };
  });
}

function expectSameBytes(stage: Stage, script: Script): void {
  for (const side of ['client', 'server'] as const) {
    expect(stage.output(side).toString('latin1')).toBe(inputOf(script, side).toString('latin1'));
  }
}
