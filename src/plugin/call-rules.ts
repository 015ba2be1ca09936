/** Lets the program apply its rules for users' clients to the operations of `defineClient`. */
import type { Call, ClientContext, Outcome } from './client.js';

/** One call of an operation, with the exact meanings that built-in clients and simulations rely on. */
export interface ExactCall {
  readonly call: Call;
  /** Whether the call changes nothing, so that any error is a definite failure. */
  readonly onlyReads: boolean;
  /** Calls the operation, and returns what it returns. */
  readonly perform: () => Promise<unknown>;
  /** Throws a usage error if the result is no data. */
  readonly outcomeOfResult: (result: unknown) => Outcome;
  /** Asks `failed` and `isDefinite`. Throws a usage error for a typo. */
  readonly outcomeOfError: (error: unknown) => Outcome;
}

/** Makes a call, and decides its outcome. */
export type CallRules = (exact: ExactCall) => Promise<Outcome>;

/** Both keys survive a spread, and are shared by all copies of the package that may be loaded. */
const RULES = Symbol.for('faultline.client.rules');
const TAKES_RULES = Symbol.for('faultline.client.takes-rules');

/** Marks a client adapter that looks for rules in the context of `open`. */
export function takingRules<T extends object>(adapter: T): T {
  return Object.assign(adapter, { [TAKES_RULES]: true });
}

export function takesRules(adapter: object): boolean {
  return TAKES_RULES in adapter;
}

/** The context for a client whose calls follow these rules. */
export function withRules(context: ClientContext, rules: CallRules): ClientContext {
  return Object.assign({ [RULES]: rules }, context);
}

export function rulesIn(context: ClientContext): CallRules | undefined {
  return (context as { readonly [RULES]?: CallRules })[RULES];
}
