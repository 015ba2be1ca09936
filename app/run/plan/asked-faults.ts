import { CAPABILITIES } from '../../../src/control/capability.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { usageError } from '../../../src/options/option-spec.js';
import { lookUp } from '../../shared/suggest.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { obstacles } from './obstacles.js';

/** The kinds of fault that nemeses are to keep to, by nemesis; those that are not here make all of theirs. */
export type AskedKinds = Readonly<Record<string, readonly string[]>>;

/**
 * Takes `partition/leader` apart; a nemesis that is also named as a whole makes all its faults. Throws FaultlineError
 * (usage) for a kind that it does not have.
 */
export function askedFaults(
  words: readonly string[],
  nemeses: Readonly<Record<string, Nemesis>>,
): { readonly names: readonly string[]; readonly kinds: AskedKinds } {
  const kinds: Record<string, readonly string[]> = {};
  for (const word of words.filter((each) => each.includes('/'))) {
    const name = nameIn(word);
    const known = lookUp<Nemesis>('nemesis', name, nemeses).kinds;
    const kind = word.slice(name.length + 1);
    lookUp(`kind of ${name}`, kind, known);
    if (!words.includes(name)) kinds[name] = [...new Set([...(kinds[name] ?? []), kind])];
  }
  return { names: [...new Set(words.map(nameIn))], kinds };
}

function nameIn(word: string): string {
  return word.split('/', 1)[0] ?? word;
}

/**
 * Whoever asks for a kind of fault means it. Throws FaultlineError (usage) for one that cannot be had with this system,
 * on so many nodes, or on this host.
 */
export function refuseKinds(
  kinds: AskedKinds,
  nemeses: Readonly<Record<string, Nemesis>>,
  system: System,
  nodes: number | undefined,
  host: HostReport | undefined,
): void {
  for (const [name, asked] of Object.entries(kinds)) {
    const { kindNodes = {}, kindNeeds = {} } = nemeses[name] ?? {};
    for (const kind of asked) {
      const option = `--nemesis ${name}/${kind}`;
      const unbearable = system.unbearable?.[`${name} ${kind}`];
      if (unbearable !== undefined)
        throw usageError(`${option}: ${system.name} does not promise to stand it: ${unbearable}`, 'Leave it out.');
      const least = kindNodes[kind] ?? 1;
      if (nodes !== undefined && nodes < least)
        throw usageError(
          `${option}: it takes ${least} nodes, and there are ${nodes}`,
          `Give --nodes ${least} or more, or another kind (faultline reference lists them).`,
        );
      const [obstacle] = host === undefined ? [] : obstacles({ needs: kindNeeds[kind] ?? [] }, host, system);
      if (obstacle !== undefined)
        throw usageError(
          `${option}: it would have to ${CAPABILITIES[obstacle.capability]}, but ${obstacle.why}`,
          [obstacle.remedy, `faultline doctor --cluster ${host?.provider} shows what can be had.`]
            .flatMap((text) => text ?? [])
            .join(' '),
        );
    }
  }
}
