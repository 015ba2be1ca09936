import { posix } from 'node:path';
import { labelOf, type Node } from '../../src/internal.js';
import { flag } from '../deployed.js';
import { commandLineAt } from './settings.js';

/** The spellings of false that Go's flags accept. */
const OFF = /^["']?(0|f|false)["']?$/i;

/** Returns true if every member syncs its log before it acknowledges a write, or else the reason and the cure. */
export async function survivesPower(nodes: readonly Node[], signal: AbortSignal): Promise<true | string> {
  return (await Promise.all(nodes.map((node) => riskAt(node, signal)))).find((risk) => risk !== undefined) ?? true;
}

async function riskAt(node: Node, signal: AbortSignal): Promise<string | undefined> {
  const { argv = [], env = {} } = node.instance ?? {};
  const unsafe = (setting: string): string => `with ${setting}, ${labelOf(node)} never syncs its log; remove it`;
  const command = [...argv, ...(await commandLineAt(node, signal))].join(' ');
  for (const [, value = ''] of command.matchAll(/-unsafe-no-fsync(?:=([^\s;]*))?/g))
    if (!OFF.test(value)) return unsafe('--unsafe-no-fsync');
  if (!OFF.test(env['ETCD_UNSAFE_NO_FSYNC'] || 'false')) return unsafe('ETCD_UNSAFE_NO_FSYNC');
  const path = (await flag(node, '--config-file', '-config-file')) ?? env['ETCD_CONFIG_FILE'] ?? '';
  if (path === '') return undefined;
  const config = await node.instance?.readFile?.(posix.resolve('/', path)).catch(() => undefined);
  if (config === undefined) return `${path} cannot be read, so it may set unsafe-no-fsync; give it an absolute path`;
  return /^[^#\n]*unsafe-no-fsync["']?\s*:\s*(true|yes|on)/im.test(config) ? unsafe('unsafe-no-fsync') : undefined;
}
