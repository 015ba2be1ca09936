import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { execFile, stretched } from '../../../src/internal.js';
import type { HostAddress } from './address.js';

const USUAL_KEYS = ['id_ed25519', 'id_ecdsa', 'id_rsa'];
const ASK_MS = 15_000;

/** Where the keys for a host come from. */
export interface KeySettings {
  readonly files: readonly string[];
  /** The socket of the SSH agent. */
  readonly agent: string | undefined;
  /** Whether IdentitiesOnly is set. */
  readonly prefersFiles: boolean;
  /** Whether the file comes from `--ssh-key`. */
  readonly isGiven: boolean;
}

/** Combines `--ssh-key` with IdentityFile, IdentitiesOnly and IdentityAgent of the user's configuration. */
export async function keySettings(
  address: HostAddress,
  key: string | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<KeySettings> {
  const home = environment['HOME'] ?? homedir();
  const lines = await configFor(address, join(home, '.ssh', 'config'));
  const tokens: Record<string, string> = {
    d: home,
    h: address.host,
    p: String(address.port),
    r: address.user,
    '%': '%',
  };
  const values = (name: string): readonly string[] =>
    lines
      .filter((line) => line.startsWith(`${name} `))
      .map((line) => line.slice(name.length + 1).replace(/^~(?=\/)/, '%d'))
      .map((value) => value.replace(/%(.)/g, (token, letter: string) => tokens[letter] ?? token));
  const [socket = 'SSH_AUTH_SOCK'] = values('identityagent');
  const agent = (socket.includes('/') ? socket : environment[socket.replace(/^\$/, '')]) || undefined;
  if (key !== undefined) return { files: [key], agent, prefersFiles: true, isGiven: true };
  const files = new Set([...values('identityfile'), ...USUAL_KEYS.map((name) => join(home, '.ssh', name))]);
  return { files: [...files], agent, prefersFiles: values('identitiesonly').includes('yes'), isGiven: false };
}

/** Lets ssh evaluate the file, with its patterns and includes. This opens no connection. Empty without ssh. */
async function configFor({ user, host, port }: HostAddress, file: string): Promise<readonly string[]> {
  if (!existsSync(file)) return [];
  const args = ['-G', '-F', file, '-l', user, '-p', String(port), '--', host];
  const timeout = stretched(ASK_MS);
  return new Promise((resolve) => {
    execFile('ssh', args, { timeout }, (error, stdout) => resolve(error === null ? stdout.split('\n') : []));
  });
}
