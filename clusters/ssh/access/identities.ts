import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { AuthenticationType, AuthMethod, ParsedKey } from 'ssh2';
import { FaultlineError, messageOf } from '../../../src/index.js';

const USUAL = ['id_ed25519', 'id_ecdsa', 'id_rsa'];

/** What a user proves who he is with: a method of ssh2, and its name for messages. */
export interface Identity {
  readonly name: string;
  readonly method: (user: string) => AuthMethod & { readonly type: AuthenticationType };
}

/** Reads a private key; gives an error if it cannot, also for want of a passphrase. */
export type ParseKey = (data: Buffer) => ParsedKey | ParsedKey[] | Error;

/**
 * The key that is named, or else those of the ssh agent and the usual ones that need no passphrase. Nothing is ever
 * asked. Throws FaultlineError `ssh-key` (usage) if a named key cannot be used, or there is none at all.
 */
export function identities(
  key: string | undefined,
  environment: NodeJS.ProcessEnv,
  parse: ParseKey,
): readonly Identity[] {
  if (key !== undefined) return [keyIn(key, parse)];
  const agent = environment['SSH_AUTH_SOCK'];
  const usual = USUAL.map((name) => join(homedir(), '.ssh', name)).filter((path) => existsSync(path));
  const found = [
    ...(agent === undefined || agent === ''
      ? []
      : [{ name: 'the ssh agent', method: (username: string) => ({ type: 'agent' as const, username, agent }) }]),
    ...usual.flatMap((path) => {
      try {
        return [keyIn(path, parse)];
      } catch {
        return [];
      }
    }),
  ];
  if (found.length > 0) return found;
  const locked = usual.length === 0 ? '' : `; ${usual.join(', ')} cannot be read without a passphrase`;
  throw new FaultlineError('ssh-key', `there is no key to log in with: no ssh agent (SSH_AUTH_SOCK)${locked}`, {
    kind: 'usage',
    hint: 'Name a key with --ssh-key, or add one with a passphrase to the agent: ssh-add.',
  });
}

function keyIn(path: string, parse: ParseKey): Identity {
  let parsed: ReturnType<ParseKey>;
  try {
    parsed = parse(readFileSync(path));
  } catch (cause) {
    throw new FaultlineError('ssh-key', `cannot read the key ${path}: ${messageOf(cause)}`, { cause, kind: 'usage' });
  }
  const key = Array.isArray(parsed) ? parsed[0] : parsed;
  if (key === undefined || key instanceof Error) {
    const locked = /passphrase|encrypted/i.test(key?.message ?? '');
    throw new FaultlineError('ssh-key', `the key ${path} cannot be used: ${key?.message ?? 'it is empty'}`, {
      kind: 'usage',
      hint: locked
        ? 'Add it to the ssh agent (ssh-add) and leave --ssh-key out: no passphrase is asked for.'
        : 'Is it a private key?',
    });
  }
  return { name: path, method: (username) => ({ type: 'publickey', username, key }) };
}
