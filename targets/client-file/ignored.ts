/** Finds the exports that look like settings, but have no effect in a client file. */
import { andList } from '../../runner/shared/text.js';
import type { Exports } from './members.js';
import { mistake } from './mistake.js';
import { SETTING_ROWS } from './settings.js';
import { NODE_FIELDS, ONLY_IN_ADAPTERS, TRAIT_FIELDS } from './traits.js';

/**
 * `exports` lacks the operations of the file, and the fields of the nodes that it starts. Throws a usage error if the
 * verdict could be wrong without one of them.
 */
export function ignoredWarnings(exports: Exports): readonly string[] {
  if (exports['startMs'] !== undefined)
    throw mistake('startMs needs start(node)', 'To allow for slow restarts of other nodes, export recoveryMs instead.');
  const isRead = (key: string): boolean => key in SETTING_ROWS || TRAIT_FIELDS.includes(key);
  const unread = Object.keys(exports).filter((key) => !isRead(key) && exports[key] !== undefined);
  const ofAdapters = unread.filter((key) => ONLY_IN_ADAPTERS.includes(key));
  const ofNodes = unread.filter((key) => NODE_FIELDS.includes(key));
  const isPlainValue = (key: string): boolean => /number|boolean/.test(typeof exports[key]);
  const unknown = unread.filter((key) => isPlainValue(key) && !ofAdapters.includes(key) && !ofNodes.includes(key));
  return [
    ...ignoring(ofAdapters, 'which only defineSystem takes'),
    ...ignoring(ofNodes, 'because the file exports no start(node)'),
    ...ignoring(unknown, 'which docs/reference/exports.md does not list'),
  ];
}

function ignoring(names: readonly string[], reason: string): readonly string[] {
  return names.length === 0 ? [] : [`ignoring ${andList(names)}, ${reason}`];
}
