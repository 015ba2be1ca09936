/** Reads the settings with which a member was started. */
import { posix } from 'node:path';
import { isRecord, type Node } from '../../src/internal.js';
import { flag, httpUrlOf } from '../deployed.js';

/** The keys of a configuration file that differ from their flags. */
const KEYS_IN_FILES: Readonly<Record<string, string>> = {
  'experimental-snapshot-catchup-entries': 'experimental-snapshot-catch-up-entries',
};

/** Returns the value of a setting, given its name without dashes. */
export type Settings = (name: string) => Promise<string | undefined>;

/** Asks the server for its real arguments, to which the image's start script may have added. */
export async function commandLineAt(node: Node, signal: AbortSignal): Promise<readonly string[]> {
  const url = `${httpUrlOf(node.endpoint('client'))}/debug/vars`;
  const vars: unknown = await fetch(url, { signal })
    .then((response) => response.json())
    .catch(() => undefined);
  return isRecord(vars) && Array.isArray(vars['cmdline']) ? vars['cmdline'].map(String) : [];
}

/** The variable that stands for a flag. */
export function variableFor(name: string): string {
  return `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;
}

/** The settings of a node. All are undefined if they cannot be read. */
export async function settingsAt(node: Node, signal: AbortSignal): Promise<Settings> {
  return (await readableSettingsAt(node, signal)) ?? (async () => undefined);
}

/** With a configuration file, etcd ignores its flags and variables. If that file cannot be read, nothing is known. */
export async function readableSettingsAt(node: Node, signal: AbortSignal): Promise<Settings | undefined> {
  const words = await commandLineAt(node, signal);
  const given: Settings = async (name) => {
    const value = words.length > 0 ? lastFlag(words, name) : await flag(node, `--${name}`, `-${name}`);
    return value ?? node.instance?.env[variableFor(name)];
  };
  const path = (await given('config-file')) ?? '';
  if (path === '') return given;
  const file = await configAt(node, path).catch(() => undefined);
  if (!isRecord(file)) return undefined;
  return async (name) => {
    const value = file[KEYS_IN_FILES[name] ?? name];
    return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
  };
}

/** Go takes a flag with one dash or two, and the last one counts. */
function lastFlag(words: readonly string[], name: string): string | undefined {
  const pattern = new RegExp(`^--?${name}(?:=(.*))?$`);
  const index = words.findLastIndex((word) => pattern.test(word));
  if (index === -1) return undefined;
  return pattern.exec(words[index] ?? '')?.[1] ?? words[index + 1];
}

async function configAt(node: Node, path: string): Promise<unknown> {
  const text = await node.instance?.readFile?.(posix.resolve('/', path));
  // Loaded on demand, because few members have such a file.
  const { parse } = await import('yaml');
  return parse(text ?? '');
}
