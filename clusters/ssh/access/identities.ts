import { existsSync, readFileSync } from 'node:fs';
import type Ssh2 from 'ssh2';
import type { AnyAuthMethod, BaseAgent, ParsedKey } from 'ssh2';
import { FaultlineError, messageOf } from '../../../src/index.js';
import { orTimeout } from '../../shared/async.js';
import { readOrEmpty } from '../../shared/fallback.js';
import { fingerprint } from './known-hosts.js';
import type { KeySettings } from './ssh-config.js';

const AGENT_MS = 15_000;

/** One key to log in with, and its name for messages. */
export interface Identity {
  readonly name: string;
  readonly method: (user: string) => AnyAuthMethod;
}

/**
 * Returns the keys to offer, in the order of ssh: the agent's keys that match a file, its other keys, and the remaining
 * files that need no passphrase. The order matters, because sshd hangs up after six. Never prompts. Throws the usage
 * error `ssh-key` if there is no key.
 */
export async function identities(settings: KeySettings, ssh2: typeof Ssh2): Promise<readonly Identity[]> {
  const { agent: socket, prefersFiles, isGiven } = settings;
  const files = settings.files.map((path) => ({ path, key: keyIn(path, ssh2) }));
  // A given key that is readable must work even if the agent does not.
  const needsAgent = socket !== undefined && !(isGiven && files.every(({ key }) => !(key instanceof Error)));
  const held = needsAgent ? await keysOf(ssh2.createAgent(socket)) : [];
  const viaAgent = (key: ParsedKey, name: string): Identity => {
    const getIdentities: BaseAgent['getIdentities'] = (answer) => answer(undefined, [key]);
    const agent = Object.assign(ssh2.createAgent(socket ?? ''), { getIdentities });
    return { name, method: (username) => ({ type: 'agent', username, agent }) };
  };
  const pairs = files.map((file) => ({ ...file, twin: held.find((each) => isPublicPart(each, file)) }));
  const matching = pairs.flatMap(({ path, twin }) => (twin === undefined ? [] : viaAgent(twin, path)));
  const others = (isGiven ? [] : held)
    .filter((key) => !pairs.some(({ twin }) => twin === key))
    .map((key) => viaAgent(key, `${key.comment || fingerprint(key.getPublicSSH())} (agent)`));
  const loose = pairs.flatMap(({ path, key, twin }): Identity[] =>
    twin !== undefined || key instanceof Error
      ? []
      : [{ name: path, method: (username) => ({ type: 'publickey', username, key }) }],
  );
  // The right IdentityFile may be listed under an alias that --hosts cannot use, so the other keys stay a last resort.
  const found = [...matching, ...(prefersFiles ? [...loose, ...others] : [...others, ...loose])];
  if (found.length > 0) return found;
  const problems = files.flatMap(({ path, key }) =>
    key instanceof Error && (isGiven || existsSync(path)) ? `the key ${path} cannot be used: ${key.message}` : [],
  );
  const agent = socket === undefined ? 'no ssh agent (SSH_AUTH_SOCK)' : 'the ssh agent offers no suitable key';
  throw new FaultlineError(
    'ssh-key',
    [...(isGiven ? [] : [`there is no key to log in with: ${agent}`]), ...problems].join('; '),
    {
      kind: 'usage',
      hint: 'Pass a private key with --ssh-key. If it has a passphrase, add it to the ssh agent first (ssh-add).',
    },
  );
}

/** An agent that is gone or silent has no keys, as for ssh. */
async function keysOf(agent: BaseAgent): Promise<readonly ParsedKey[]> {
  const listed = new Promise<readonly ParsedKey[]>((resolve) =>
    agent.getIdentities((_, keys = []) => resolve(keys as ParsedKey[])),
  );
  return orTimeout(listed, AGENT_MS, () => new FaultlineError('ssh-key', 'the agent is silent')).catch(() => []);
}

function keyIn(path: string, { utils }: typeof Ssh2): ParsedKey | Error {
  try {
    const [key = new Error('it is empty')] = [utils.parseKey(readFileSync(path))].flat();
    return key instanceof Error || key.isPrivateKey() ? key : new Error('it is a public key that no ssh agent holds');
  } catch (error) {
    return new Error(messageOf(error));
  }
}

/** Whether a key belongs to a file. OpenSSH's own format shows the public part even if it has a passphrase. */
function isPublicPart(held: ParsedKey, { path, key }: { path: string; key: ParsedKey | Error }): boolean {
  const blob = held.getPublicSSH();
  if (!(key instanceof Error)) return key.getPublicSSH().equals(blob);
  const text = readOrEmpty(path);
  return (
    `${text}${readOrEmpty(`${path}.pub`)}`.includes(blob.toString('base64')) ||
    Buffer.from(text.replace(/-----.*-----/g, ''), 'base64').includes(blob)
  );
}
