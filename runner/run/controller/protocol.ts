import { FaultlineError, messageOf } from '../../../src/errors.js';
import { hideInRecord } from '../../../src/secrets/hide.js';
import type { StoredPlan } from '../../store/schema.js';
import type { Target } from '../target.js';

/*
 * Clients must share a network with the nodes, and a running process cannot move into new namespaces. So for a plan
 * with `links: 'packets'`, the command starts a second process inside them: the controller. The command stays outside
 * and keeps the terminal, the stored run and the checkers. With --parallel, the same program also carries out each
 * whole run, outside any namespaces.
 */

export interface TaskInput {
  readonly plan: StoredPlan;
}

/**
 * Work that needs the nodes. Its input, messages and result must be JSON data. Functions cannot cross
 * processes, so a controller opens the target again from the plan.
 */
export interface ControllerTask<Input extends TaskInput = TaskInput, Message = unknown, Result = unknown> {
  /** The name under which commands/cli/controller-program.ts finds the task. */
  readonly name: string;
  /** If the command is killed, the task is interrupted and gets this long to end. By default, it ends at once. */
  readonly cleanUpMs?: number;
  run(target: Target, input: Input, send: (message: Message) => void, signal: AbortSignal): Promise<Result>;
}

export type ToController =
  | { readonly task: string; readonly input: TaskInput; readonly plugins: readonly string[] }
  | { readonly abort: PlainError };

export type FromController =
  | { readonly type: 'message' | 'result'; readonly value: unknown }
  | { readonly type: 'passwords'; readonly value: readonly string[] }
  | { readonly type: 'error' | 'unhandled'; readonly value: PlainError };

export interface PlainError {
  readonly message: string;
  readonly name?: string;
  readonly stack?: string | undefined;
  readonly cause?: PlainError;
  readonly ours?: Pick<FaultlineError, 'code' | 'hint' | 'exitCode'>;
}

/** The other process may not know the secrets in it, so they are hidden here. */
export function packError(error: unknown): PlainError {
  return hideInRecord(plainError(error));
}

function plainError(error: unknown): PlainError {
  if (!(error instanceof Error)) return { message: messageOf(error) };
  const { name, message, stack, cause } = error;
  const plain = { name, message, stack };
  if (!(error instanceof FaultlineError)) return plain;
  const { code, hint, exitCode } = error;
  return { ...plain, ours: { code, hint, exitCode }, ...(cause === undefined ? {} : { cause: plainError(cause) }) };
}

export function unpackError({ ours, cause, ...fields }: PlainError): Error {
  if (ours === undefined) return Object.assign(new Error(), fields);
  const error = new FaultlineError(ours.code, fields.message, { cause: cause && unpackError(cause) });
  return Object.assign(error, fields, ours);
}
