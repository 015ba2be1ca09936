import { isIPv4 } from 'node:net';
import { userInfo } from 'node:os';
import { FaultlineError } from '../../../src/internal.js';

/** A host as given in `--hosts`. */
export interface HostAddress {
  readonly user: string;
  /** A name or an address, without brackets. */
  readonly host: string;
  readonly port: number;
  /** The IPv4 address at which other hosts reach it. Defaults to the address at which its sshd was reached. */
  readonly peerAddress: string | undefined;
}

const FORM =
  'Write host, user@host, user@host:port, or user@host=address with the IPv4 address at which the ' +
  'other hosts reach it.';

/**
 * Parses `user@host:port=address`. Only the host is required, and IPv6 addresses need brackets. Throws the usage error
 * `bad-host`.
 */
export function parseAddress(text: string): HostAddress {
  const match = /^(?:([^@\s]+)@)?(?:\[([0-9a-fA-F:.%\w]+)\]|([^@\s:=[\]]+))(?::(\d{1,5}))?(?:=(\S+))?$/.exec(
    text.trim(),
  );
  const [, user, bracketed, plain, port, peerAddress] = match ?? [];
  const host = bracketed ?? plain;
  const number = Number(port ?? 22);
  if (host === undefined || number < 1 || number > 65_535)
    throw new FaultlineError('bad-host', `${JSON.stringify(text)} is not a valid host`, { kind: 'usage', hint: FORM });
  if (peerAddress !== undefined && !isIPv4(peerAddress))
    throw new FaultlineError('bad-host', `${JSON.stringify(text)}: "${peerAddress}" is not an IPv4 address`, {
      kind: 'usage',
      hint: FORM,
    });
  return { user: user ?? userInfo().username, host, port: number, peerAddress };
}

/** For messages: `user@host`, with the port unless it is 22. */
export function describeAddress({ user, host, port }: HostAddress): string {
  return `${user}@${host.includes(':') ? `[${host}]` : host}${port === 22 ? '' : `:${port}`}`;
}
