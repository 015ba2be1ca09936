/** Gives the `client` of a user's adapter the session, the trial and the rules of a client file. */
import { changesData, hasSteps, isTransaction } from '../../src/history/changes.js';
import type { ClientContext } from '../../src/plugin/client.js';
import { partsOf, type AnyParts } from '../../src/plugin/define-client.js';
import { isLogTransaction } from '../../src/plugin/log-transactions.js';
import type { Run, System } from '../../src/plugin/system.js';
import { workloads } from '../../runner/registry/built-ins.js';
import { setUpClient, tearDownClient } from '../../runner/shared/client-hooks.js';
import type { AdapterCalling, UserClient } from './calling.js';
import type { Functions, UserFunction } from './members.js';
import { Sessions } from './sessions.js';
import { isConverted, yesOrNo } from './values.js';
import { mayBeHandled } from './watch.js';

/** The adapter manages its connection by itself, so the session gets it in a box that it does not look into. */
interface Box {
  readonly connection: unknown;
}

/** This is for real nodes. A client that has its own `open` decides its outcomes by itself, and stays as it is. */
export function withUsersRules(system: System): System {
  const { client } = system;
  const parts = partsOf(client);
  if (parts === undefined) return system;
  const ruled = new Sessions(userClientOf(system, parts)).client;
  return {
    ...system,
    client: {
      ...client,
      ...ruled,
      async setup(run, signal) {
        await setUpClient(client, run, signal);
        await ruled.setup(run, signal);
      },
      teardown: (run) => tearDownClient(client, run).finally(() => ruled.teardown(run)),
    },
  };
}

function userClientOf(system: System, parts: AnyParts<unknown>): UserClient {
  const hooks = {
    connect: async (context: ClientContext, run: Run, signal: AbortSignal): Promise<Box> => ({
      connection: await parts.connect(context, run, signal),
    }),
    close: ({ connection }: Box) => parts.close?.(connection),
  } as Functions;
  return {
    path: `the client of ${system.name}`,
    workloads: Object.fromEntries(Object.keys(workloads).map((name) => [name, hooks])),
    primary: undefined,
    ready: undefined,
    handledStatuses: {},
    isTrusted: system.trustClient === true,
    valueBytes: undefined,
    durable: system.durable,
    promise: () => undefined,
    adapter: callingOf(parts, system.client.operations ?? []),
  };
}

function callingOf(parts: AnyParts<unknown>, listed: readonly string[]): AdapterCalling {
  const unboxing =
    (operation: UserFunction): UserFunction =>
    (box, call, signal) =>
      operation((box as Box).connection, call, signal);
  const operations = Object.entries(parts.operations as Functions).filter(([f]) => listed.includes(f));
  return {
    operations: Object.fromEntries(operations.map(([f, operation]) => [f, unboxing(operation)])),
    routes: parts.routes,
    isDefinite: (error) => parts.isDefinite?.(error) === true,
    onlyReads: (call, run) => parts.readOnly?.includes(call.f) ?? !changesData(call, run.operations),
    handles(f, form, status, result) {
      if (!mayBeHandled(status) || result === undefined || result instanceof Response) return false;
      if (isTransaction(f) || form.refusal !== undefined) return false;
      return form.result === undefined || (isConverted(form) && status !== 404);
    },
    spelledOut(form, call, result) {
      if (form.refusal !== undefined) return yesOrNo(result ?? true) ?? true;
      // A transaction may have filled in the steps that it was given.
      return result === undefined && hasSteps(call) && !isLogTransaction(form, call) ? call.value : result;
    },
  };
}
