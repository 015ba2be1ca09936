import { usageError } from '../../../src/options/option-spec.js';

/** Where the server of a queue is. Only `label` may be shown. */
export interface QueueAddress {
  readonly kind: 'redis' | 'postgres';
  /** The URL without user, password and parameters. */
  readonly label: string;
  /** The URL for the driver, with user and password escaped. */
  readonly url: string;
  readonly password: string;
}

const EXAMPLES = 'Write redis://:PASSWORD@HOST:6379, rediss://... for TLS, or postgres://USER:PASSWORD@HOST/DATABASE.';

/**
 * Reads the URL of a queue. The password need not be escaped. Throws a usage error that quotes nothing, because any
 * part of a malformed URL may be the password.
 */
export function parseAddress(text: string): QueueAddress {
  const [, scheme, login = '', place = '', query = ''] =
    /^(rediss?|postgres(?:ql)?):\/\/(?:((?:(?!\?\w+=).)*)@)?([^?]*)(?:\?(.*))?$/i.exec(text.trim()) ?? [];
  if (scheme === undefined)
    throw usageError('the URL of the queue must begin with redis://, rediss:// or postgres://', EXAMPLES);
  const start = `${scheme.toLowerCase()}://`;
  const kind = start.startsWith('redis') ? 'redis' : 'postgres';
  const shape = kind === 'redis' ? /^[^/#]+(\/\d*)?$/ : /^[^/#]*(\/[^/#]*)?$/;
  // In such a query, the question mark belongs to a password.
  if (!shape.test(place) || !URL.canParse(start + place) || !/^(\w+=|$)/.test(query))
    throw usageError('the URL of the queue has no valid host, port or database', EXAMPLES);
  const [user = '', ...rest] = login.split(':');
  const parameters = query.split('&').filter((each) => each !== '');
  const named = parameters.find((each) => each.startsWith('password='));
  const password = decoded(named?.slice('password='.length) ?? rest.join(':'));
  const escaped = `${encodeURIComponent(decoded(user))}:${encodeURIComponent(password)}@`.replace(/^:@$/, '');
  const others = parameters.filter((each) => each !== named).join('&');
  return { kind, label: start + place, url: start + escaped + place + (others && `?${others}`), password };
}

/** A percent sign that escapes nothing stands for itself. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
