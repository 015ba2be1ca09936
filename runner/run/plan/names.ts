/** How options and plans name faults: a nemesis as `disk`, and one of its kinds as `disk/bit-flip`. */
import { usageError } from '../../../src/options/option-spec.js';
import { lookUp } from '../../shared/suggest.js';

/** The nemesis that cuts or holds single messages. */
export const REQUEST = 'request';
/** The nemesis that steers elections. */
export const RACE = 'race';

/** The nemesis in the name of a fault: `disk` for `disk`, `disk/bit-flip` and `disk:volume`. */
export function nemesisOfFault(fault: string): string {
  const end = fault.search(/[/:]/);
  return end === -1 ? fault : fault.slice(0, end);
}

/** Whether a list of names is `all`, which is also the default of `--nemesis`. */
export function meansAll(names: readonly string[] = ['all']): boolean {
  return names.join() === 'all';
}

/** Validates an option's names against the known ones. The name `all` selects those in `usual`. */
export function chooseNames(
  option: string,
  names: readonly string[],
  known: readonly string[],
  usual = known,
): readonly string[] {
  if (meansAll(names)) return usual;
  if (names.length === 0) throw usageError(`--${option}: no name given`, `Choose from: ${known.join(', ')}, all.`);
  const table = Object.fromEntries(known.map((name) => [name, name]));
  return [...new Set(names.map((name) => lookUp(option, name, table)))];
}
