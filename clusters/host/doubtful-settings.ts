/** Deals with the settings that may name a database, and that do not lead to the copy after they were redirected. */
import { andList } from '../../src/internal.js';
import { LOOPBACK } from '../local/relay/net.js';
import { whereaboutsOf } from './database-settings.js';
import type { Door } from './doors.js';
import { refusal } from './refusal.js';
import { HOST_VARIABLE } from './rewriter.js';
import type { PlacedSetting } from './taps/mentions.js';
import { byName, type Setting } from './variables.js';

/** What the fence must close because of these settings. */
export interface Doubts {
  readonly ports: readonly number[];
  /** The values of the settings that name something on the disk. */
  readonly paths: readonly string[];
}

/**
 * `settings` are all that the application gets, with the placeholders of doors. Throws a usage error for a doubt that
 * the fence cannot remove. That is one about another machine, which may serve its database over HTTPS, or any doubt if
 * the kernel does not enforce the fence. A value in `startEnv` raises no doubt.
 */
export function settleDoubts(settings: readonly PlacedSetting[], doors: readonly Door[], isEnforced: boolean): Doubts {
  const services = doors.filter(({ isDatabase }) => isDatabase).map(({ service }) => service);
  const named = byName(settings);
  const ports: number[] = [];
  const paths: string[] = [];
  for (const setting of settings.filter(({ isExplicit }) => isExplicit !== true)) {
    const place = whereaboutsOf(setting, services);
    if (place === undefined) continue;
    if (place.kind === 'disk') {
      if (!isEnforced) throw doubtRefusal(setting, 'in a file or behind a socket', doors);
      paths.push(setting.value);
      continue;
    }
    if (doors.some(({ placeholder }) => setting.value.includes(placeholder))) continue;
    if (place.kind === 'remote') throw doubtRefusal(setting, `at ${place.host}`, doors);
    const port = place.port ?? portBeside(setting, named);
    if (port === undefined) continue;
    if (!isEnforced) throw doubtRefusal(setting, `at localhost:${port}`, doors);
    ports.push(port);
  }
  return { ports, paths };
}

function portBeside({ name }: Setting, named: ReadonlyMap<string, Setting>): number | undefined {
  if (!HOST_VARIABLE.test(name)) return undefined;
  const port = Number(named.get(name.replace(HOST_VARIABLE, '$1PORT'))?.value);
  return port > 0 ? port : undefined;
}

function doubtRefusal({ name, source, word }: PlacedSetting, where: string, doors: readonly Door[]): Error {
  const doubt = `may name a database ${where}, which is not in the copy`;
  const refused = 'Nothing was started, because the tests might write there.';
  const ways = doors.filter(({ isDatabase }) => isDatabase).map(({ placeholder }) => `${LOOPBACK}:${placeholder}`);
  const copy = ways.length === 0 ? '' : `\n  In startEnv, the copy is at ${andList(ways)}.`;
  if (word !== undefined)
    return refusal(`--start: a command ${doubt}`, `${refused} Move that value to startEnv in the test file.${copy}`);
  return refusal(
    `--start: ${name} in ${source} ${doubt}`,
    `${refused} Give the variable a value in the test file, or empty it:\n  ` +
      `export const startEnv = { ${name}: '' };${copy}`,
  );
}
