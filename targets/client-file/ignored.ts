/** Finds the exports that look like settings, but have no effect in a client file. */
import type { SystemDraft } from '../../src/plugin/define-system.js';
import { andList } from '../../runner/shared/text.js';
import type { Exports } from './members.js';
import { SETTING_ROWS, type Settings } from './settings.js';
import { NODE_FIELDS } from './start.js';

/** The fields of `defineSystem` that mean something in a client file too. */
type SharedField =
  | keyof Settings
  | (typeof NODE_FIELDS)[number]
  | ('start' | 'name' | 'status' | 'admin' | 'members' | 'compact' | 'transfer');

/** All the others. The type keeps the list complete. */
const ONLY_IN_SYSTEMS: Readonly<Record<Exclude<keyof SystemDraft, SharedField>, true>> = {
  advice: true,
  appendOnlyFiles: true,
  bugs: true,
  bugsMayCrash: true,
  capabilities: true,
  client: true,
  compactKeepsLog: true,
  controls: true,
  countsOnRestarts: true,
  description: true,
  detectsDataLoss: true,
  electionTimeoutMs: true,
  hasUnlinkedNodes: true,
  leaseFor: true,
  mayHaveLeases: true,
  minKeys: true,
  options: true,
  powerLoss: true,
  primaries: true,
  quorum: true,
  readsClock: true,
  readsClockFile: true,
  settled: true,
  shardOf: true,
  simulate: true,
  sqlBegin: true,
  statusMs: true,
  tier: true,
  workloads: true,
  workloadsIfNamed: true,
};

/** `exports` lacks the operations of the file, and the fields of the nodes that it starts. */
export function ignoredWarnings(exports: Exports, startsNodes: boolean): readonly string[] {
  const unread = Object.keys(exports).filter((key) => !(key in SETTING_ROWS) && exports[key] !== undefined);
  const ofSystems = unread.filter((key) => Object.hasOwn(ONLY_IN_SYSTEMS, key));
  const ofNodes = startsNodes ? [] : unread.filter((key) => ['name', ...NODE_FIELDS].includes(key));
  const isPlainValue = (key: string): boolean => /number|boolean/.test(typeof exports[key]);
  const unknown = unread.filter((key) => isPlainValue(key) && !ofSystems.includes(key) && !ofNodes.includes(key));
  return [
    ...ignoring(ofSystems, 'which only defineSystem takes'),
    ...ignoring(ofNodes, 'because the file exports no start(node)'),
    ...ignoring(unknown, 'which docs/reference/exports.md does not list'),
  ];
}

function ignoring(names: readonly string[], reason: string): readonly string[] {
  return names.length === 0 ? [] : [`ignoring ${andList(names)}, ${reason}`];
}
