/** Finds the exports that look like settings, but have no effect in a client file. */
import type { SystemDraft } from '../../src/plugin/define-system.js';
import { andList } from '../../runner/shared/text.js';
import type { Exports } from './members.js';
import { mistake } from './mistake.js';
import { SETTING_ROWS, type Settings } from './settings.js';
import { NODE_FIELDS } from './start.js';

/** The fields of `defineSystem` that mean something in a client file too. */
type SharedField =
  | keyof Settings
  | (typeof NODE_FIELDS)[number]
  | ('start' | 'name' | 'status' | 'admin' | 'members' | 'compact' | 'transfer');

/**
 * All the others. The type keeps the list complete. Without a decisive field, the verdict may be wrong. A harmless one
 * cannot make it so, and its name may be that of a helper.
 */
const ONLY_IN_SYSTEMS: Readonly<Record<Exclude<keyof SystemDraft, SharedField>, 'decisive' | 'harmless'>> = {
  advice: 'harmless',
  appendOnlyFiles: 'decisive',
  bugs: 'harmless',
  bugsMayCrash: 'decisive',
  capabilities: 'harmless',
  client: 'harmless',
  compactKeepsLog: 'decisive',
  controls: 'harmless',
  countsOnRestarts: 'decisive',
  description: 'harmless',
  detectsDataLoss: 'decisive',
  electionTimeoutMs: 'decisive',
  hasUnlinkedNodes: 'decisive',
  leaseFor: 'decisive',
  mayHaveLeases: 'decisive',
  minKeys: 'decisive',
  options: 'harmless',
  powerLoss: 'decisive',
  primaries: 'decisive',
  quorum: 'decisive',
  readsClock: 'decisive',
  readsClockFile: 'decisive',
  settled: 'decisive',
  shardOf: 'decisive',
  simulate: 'harmless',
  sqlBegin: 'decisive',
  statusMs: 'decisive',
  tier: 'harmless',
  workloads: 'harmless',
  workloadsIfNamed: 'harmless',
};

/** Throws a usage error if the run would go without something that the file says about its system. */
export function refuseUnusable(exports: Exports): void {
  if (exports['startMs'] !== undefined)
    throw mistake('startMs needs start(node)', 'To allow for slow restarts of other nodes, export recoveryMs instead.');
  const fields = Object.entries(ONLY_IN_SYSTEMS);
  const names = fields.flatMap(([name, role]) => (role === 'decisive' && exports[name] !== undefined ? name : []));
  if (names.length === 0) return;
  throw mistake(
    `only defineSystem takes ${andList(names)}`,
    'Move the system to defineSystem, or use a setting from docs/reference/exports.md. Do not export a helper by ' +
      'such a name.',
  );
}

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
