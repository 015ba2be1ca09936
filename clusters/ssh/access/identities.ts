import { existsSync, readFileSync } from 'node:fs';
import type Ssh2 from 'ssh2';
import type { AnyAuthMethod, BaseAgent, ParsedKey } from 'ssh2';
import { FaultlineError, messageOf } from '../../../src/internal.js';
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

interface KeyFile {
  readonly path: string;
  /** The private key, or why it cannot be used. */
  readonly key: ParsedKey | Error;
}

/**
 * Returns the keys to offer, in the order of ssh: the agent's keys that match a file, its other keys, and the remaining
 * files that need no passphrase. The order matters, because sshd hangs up after six. Never prompts. Throws the usage
 * error `ssh-key` if there is no key.
 */
export async function identities(settings: KeySettings, ssh2: typeof Ssh2): Promise<readonly Identity[]> {
  const { agent: socket, prefersFiles, isGiven } = settings;
  const files = settings.files.map((path): KeyFile => ({ path, key: keyIn(path, ssh2) }));
  // A given key that is readable must work even if the agent does not.
  const filesSuffice = isGiven && files.every(({ key }) => !(key instanceof Error));
  const agentKeys = socket === undefined || filesSuffice ? [] : await keysOf(ssh2.createAgent(socket));

  const inBoth: Identity[] = [];
  const onlyInFiles: Identity[] = [];
  const matched = new Set<ParsedKey>();
  for (const file of files) {
    const agentKey = agentKeys.find((key) => isPublicPart(key, file));
    if (agentKey !== undefined) {
      matched.add(agentKey);
      inBoth.push(viaAgent(ssh2, socket, agentKey, file.path));
    } else if (!(file.key instanceof Error)) {
      onlyInFiles.push(viaFile(file.key, file.path));
    }
  }
  const unmatched = isGiven ? [] : agentKeys.filter((key) => !matched.has(key));
  const onlyInAgent = unmatched.map((key) => viaAgent(ssh2, socket, key, agentKeyName(key)));

  // The right IdentityFile may be listed under an alias that --hosts cannot use, so the other keys stay a last resort.
  const rest = prefersFiles ? [...onlyInFiles, ...onlyInAgent] : [...onlyInAgent, ...onlyInFiles];
  const offered = [...inBoth, ...rest];
  if (offered.length === 0) throw noKey(settings, files);
  return offered;
}

/** Signs with the agent, which offers only this one of its keys. */
function viaAgent(ssh2: typeof Ssh2, socket: string | undefined, key: ParsedKey, name: string): Identity {
  const getIdentities: BaseAgent['getIdentities'] = (answer) => answer(undefined, [key]);
  const agent = Object.assign(ssh2.createAgent(socket ?? ''), { getIdentities });
  return { name, method: (username) => ({ type: 'agent', username, agent }) };
}

function viaFile(key: ParsedKey, path: string): Identity {
  return { name: path, method: (username) => ({ type: 'publickey', username, key }) };
}

function agentKeyName(key: ParsedKey): string {
  return `${key.comment || fingerprint(key.getPublicSSH())} (agent)`;
}

function noKey({ agent: socket, isGiven }: KeySettings, files: readonly KeyFile[]): FaultlineError {
  const agent = socket === undefined ? 'no ssh agent (SSH_AUTH_SOCK)' : 'the ssh agent offers no suitable key';
  const problems = isGiven ? [] : [`there is no key to log in with: ${agent}`];
  for (const { path, key } of files) {
    const isExpected = isGiven || existsSync(path);
    if (key instanceof Error && isExpected) problems.push(`the key ${path} cannot be used: ${key.message}`);
  }
  return new FaultlineError('ssh-key', problems.join('; '), {
    kind: 'usage',
    hint: 'Pass a private key with --ssh-key. If it has a passphrase, add it to the ssh agent first (ssh-add).',
  });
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
function isPublicPart(held: ParsedKey, { path, key }: KeyFile): boolean {
  const blob = held.getPublicSSH();
  if (!(key instanceof Error)) return key.getPublicSSH().equals(blob);
  const text = readOrEmpty(path);
  return (
    `${text}${readOrEmpty(`${path}.pub`)}`.includes(blob.toString('base64')) ||
    Buffer.from(text.replace(/-----.*-----/g, ''), 'base64').includes(blob)
  );
}
