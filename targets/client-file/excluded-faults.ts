/** Checks the names in the exports `unbearable` and `onlyIfNamed`. A wrong one would let its fault into the run. */
import { isRecord } from '../../src/history/is-record.js';
import { nemeses } from '../../runner/registry/built-ins.js';
import { unknownName } from '../../runner/shared/suggest.js';
import type { Exports } from './members.js';
import { mistake } from './mistake.js';

/** Throws a usage error for a name that is no fault. */
export function requireFaults({ unbearable, onlyIfNamed }: Exports): void {
  if (isRecord(unbearable)) for (const fault of Object.keys(unbearable)) requireFault('unbearable', fault);
  if (isRecord(onlyIfNamed)) for (const fault of Object.keys(onlyIfNamed)) requireNemesis(fault);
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
