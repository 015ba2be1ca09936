/** Checks the names in the exports `unbearable` and `onlyIfNamed`. A wrong one would let its fault into the run. */
import type { System } from '../../src/plugin/system.js';
import { nemeses } from '../../runner/registry/built-ins.js';
import { defined } from '../../runner/shared/defined.js';
import { unknownName } from '../../runner/shared/suggest.js';
import { mistake } from './mistake.js';
import type { Settings } from './settings.js';

export type ExcludedFaults = Pick<System, 'unbearable' | 'onlyIfNamed'>;

/** Returns both exports. Throws a usage error for a name that is no fault. */
export function excludedFaultsOf({ unbearable, onlyIfNamed }: Settings): ExcludedFaults {
  for (const fault of Object.keys(unbearable ?? {})) requireFault('unbearable', fault);
  for (const fault of Object.keys(onlyIfNamed ?? {})) requireNemesis(fault);
  return defined({ unbearable, onlyIfNamed });
}

function requireFault(setting: string, fault: string): void {
  const all = Object.values(nemeses).flatMap(({ name, kinds }) => [name, ...kindsOf(name, kinds)]);
  if (all.includes(fault)) return;
  // A kind is easily written without its nemesis.
  const whole = all.find((each) => each.endsWith(`/${fault}`));
  const hint = 'Name a nemesis, such as partition, or a kind, such as disk/truncate. faultline reference lists them.';
  if (whole !== undefined) throw mistake(`unknown fault in ${setting} "${fault}". Did you mean ${whole}?`, hint);
  const { message } = unknownName(`fault in ${setting}`, fault, all);
  throw mistake(message, hint);
}

function kindsOf(nemesis: string, kinds: object): readonly string[] {
  return Object.keys(kinds).map((kind) => `${nemesis}/${kind}`);
}

function requireNemesis(word: string): void {
  requireFault('onlyIfNamed', word);
  if (!Object.hasOwn(nemeses, word))
    throw mistake(`onlyIfNamed takes only whole nemeses, but "${word}" is a kind`, 'Move it to unbearable.');
}

/** What a file excludes adds to what an adapter or a known database does. */
export function joinedExclusions(system: ExcludedFaults, file: ExcludedFaults): ExcludedFaults {
  return defined({
    unbearable: file.unbearable ? { ...system.unbearable, ...file.unbearable } : system.unbearable,
    onlyIfNamed: file.onlyIfNamed ? { ...system.onlyIfNamed, ...file.onlyIfNamed } : system.onlyIfNamed,
  });
}
