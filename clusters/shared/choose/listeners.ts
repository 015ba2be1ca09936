/** Chooses among the listeners of a server that tells its clients where to connect, as a Kafka broker does. */
import type { ListenerHints } from '../../../src/internal.js';
import type { Candidate } from './candidate.js';
import { settingOf } from './settings.js';

/** The listeners for clients that the service's settings name. */
export function listenersOf(service: Candidate): readonly ListenerHints[] {
  return service.database?.listeners?.((name) => settingOf(service, name, 'any level')) ?? [];
}

/** Prefers a listener that keeps its clients in the project's network, and then one that needs no credentials. */
export function bestListener(service: Candidate): ListenerHints | undefined {
  const all = listenersOf(service);
  const inner = all.filter((listener) => advertisesItself(listener, service));
  const candidates = inner.length > 0 ? inner : all;
  return candidates.find(({ isSecured }) => !isSecured) ?? candidates[0];
}

/** Any other address, such as a published port of localhost, leads from a copy to the user's original. */
function advertisesItself({ port, advertised }: ListenerHints, { name, aliases }: Candidate): boolean {
  const ownNames = ['', name, ...aliases].map((host) => host.toLowerCase());
  return advertised.port === port && ownNames.includes(advertised.host.toLowerCase());
}
