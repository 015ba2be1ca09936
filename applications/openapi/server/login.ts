/** Calls the `login` of `--login` as a run does. */
import { isRecord } from '../../../src/history/is-record.js';
import type { Operation } from '../../../src/history/op.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { Clock } from '../../../src/time/clock.js';
import { withCalls } from '../../proof/steps.js';
import { apiOf, Users } from '../../requests/api.js';
import { Exchange } from '../../requests/exchange.js';
import type { Connections } from '../../requests/http.js';
import type { Identity } from '../../requests/identity.js';
import { outcomeOf } from '../../requests/outcome.js';
import type { Routes } from '../../requests/routes.js';
import { hasWorked, LOGIN } from '../../round.js';
import type { Settings } from '../settings.js';

const LOGIN_MS = 120_000;

export interface LoginSetting {
  readonly settings: Settings;
  readonly connections: Connections;
  readonly routes: Routes;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** It has the fixed headers. */
  readonly exported: Identity;
  /** It gets the headers and cookies of the session. */
  readonly identity: Identity;
}

/** Throws a usage error that shows the requests. */
export async function logIn(setting: LoginSetting): Promise<void> {
  const { settings, connections, routes, clock, signal, exported, identity } = setting;
  const exchange = new Exchange({
    connections,
    clock,
    signal: clock.within(LOGIN_MS, signal),
    purpose: 'login',
    outcome: settings.outcome,
    isUsual: () => true,
    retries: false,
  });
  const api = apiOf({ exchange, routes, users: new Users(exported), identity });
  const outcome = await outcomeOf(exchange, async () => {
    const headers = await settings.login?.(api);
    if (typeof headers === 'string')
      throw usageError('login returned a string', 'Return headers, such as { authorization: `Bearer ${token}` }.');
    // It may return the body of its response, which need not consist of headers.
    if (isRecord(headers) && Object.values(headers).every(isHeaderValue)) identity.add(headers);
  });
  signal.throwIfAborted();
  const event = { f: LOGIN, value: null, index: 0, time: 0, process: 0 };
  const call: Operation = { invoke: { ...event, type: 'invoke' }, completion: { ...event, ...outcome } };
  if (hasWorked(call)) return;
  throw usageError(
    withCalls('--login: login failed', [call]),
    'Check its path and its credentials. If that status is harmless, name it in answeredBy.',
  );
}

function isHeaderValue(value: unknown): boolean {
  return value === undefined || (typeof value === 'string' && /^[\s!-~]*$/.test(value));
}
