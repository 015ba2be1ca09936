import { createInterface, type Interface } from 'node:readline';
import { z } from 'zod';
import { useTimeoutFactor } from '../../../src/internal.js';
import { tryOr } from '../fallback.js';

/**
 * A request to a helper program. Each helper has one table of these, from which both its client and its dispatcher are
 * derived. A request is a line of JSON, `{ id, op, timeoutFactor, ...question }`, and gets one reply with the same id.
 * The helper adopts the controller's timeout factor. Every helper also answers `ping`, and may send events.
 */
export interface Request<Question extends z.ZodType = z.ZodType, Answer extends z.ZodType = z.ZodType> {
  readonly question: Question;
  readonly answer: Answer;
  readonly timeoutMs: number;
}

export type RequestTable = Readonly<Record<string, Request>>;

/** The client's side of a table: one method per request. A question without required fields may be left out. */
export type Calls<Table extends RequestTable> = {
  readonly [Op in keyof Table]: Call<z.input<Table[Op]['question']>, z.output<Table[Op]['answer']>>;
};
type Call<Question, Answer> =
  Record<string, never> extends Question
    ? (question?: Question, timeoutMs?: number) => Promise<Answer>
    : (question: Question, timeoutMs?: number) => Promise<Answer>;

/** The helper's side of a table. */
export type Handlers<Table extends RequestTable> = {
  readonly [Op in keyof Table]: (
    question: z.output<Table[Op]['question']>,
  ) => z.input<Table[Op]['answer']> | Promise<z.input<Table[Op]['answer']>>;
};

/** A message that has not been validated yet. */
export type Message = Readonly<Record<string, unknown>>;
export type Dispatcher = (request: Message) => Promise<unknown>;

/** Why a request failed. With `ours` it is a FaultlineError, which the client rethrows unchanged. */
export const failureSchema = z.object({
  code: z.string(),
  message: z.string(),
  hint: z.string().optional(),
  ours: z.boolean().optional(),
});
export type Failure = z.infer<typeof failureSchema>;

/** The default request timeout, which is long enough to fill a disk. */
const REPLY_MS = 15_000;

/** The answer to a request that has no result. */
export const DONE = z.unknown().transform((): void => undefined);

/** A row of a table of requests. */
export function request<Fields extends z.ZodRawShape, Answer extends z.ZodType>(
  fields: Fields,
  answer: Answer,
  timeoutMs = REPLY_MS,
): Request<z.ZodObject<Fields>, Answer> {
  return { question: z.object(fields), answer, timeoutMs };
}

/** An answer that may be undefined, which travels as null. */
export function maybe<Answer extends z.ZodType>(answer: Answer) {
  return answer.nullish().transform((value) => value ?? undefined);
}

/** Validates each request against the table and passes it to its handler. */
export function dispatcher<Table extends RequestTable>(table: Table, handlers: Handlers<Table>): Dispatcher {
  return async ({ op, ...question }) => {
    if (op === 'ping') return {};
    if (typeof op !== 'string' || !Object.hasOwn(table, op)) throw new Error(`unknown request ${JSON.stringify(op)}`);
    const handler = handlers[op] as (question: unknown) => unknown;
    return handler(table[op]?.question.parse(question));
  };
}

/** Answers the requests that arrive on standard input. Returns its lines, for the caller to notice their end. */
export function serveStandardInput(perform: Dispatcher, describe: (error: unknown) => Failure): Interface {
  process.stdout.on('error', () => undefined);
  return createInterface({ input: process.stdin }).on('line', (line) => {
    void replyTo(line, perform, describe).then((reply) => process.stdout.write(`${reply}\n`));
  });
}

/** Carries out the request on a line and returns the reply. Never rejects. */
export async function replyTo(
  line: string,
  perform: Dispatcher,
  describe: (error: unknown) => Failure,
): Promise<string> {
  let id: unknown;
  try {
    const message = JSON.parse(line) as Message;
    id = message.id;
    if (typeof message['timeoutFactor'] === 'number') useTimeoutFactor(message['timeoutFactor']);
    return jsonOnOneLine({ id, ok: true, result: (await perform(message)) ?? null });
  } catch (error) {
    return jsonOnOneLine({ id, ok: false, error: describe(error) });
  }
}

/** A message as one line, with its end. */
export function lineOf(message: unknown): string {
  return `${jsonOnOneLine(message)}\n`;
}

/** JSON leaves two separators as they are, at which readline splits. */
export function jsonOnOneLine(message: unknown): string {
  return JSON.stringify(message).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
}

/** The JSON object on a line, or undefined if the line holds anything else. */
export function parseMessage(line: string): Message | undefined {
  return line.trimStart().startsWith('{') ? tryOr(() => JSON.parse(line) as Message, undefined) : undefined;
}
