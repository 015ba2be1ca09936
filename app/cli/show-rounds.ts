import { hang } from '../shared/text.js';
import type { Round, Step, When } from '../store/rounds.js';

const AIMS: Readonly<Record<Step['at'], string>> = {
  leader: ' at the leader',
  follower: ' at a follower',
  same: ' at the target of step 1',
  others: ' at nodes that step 1 spared',
  rest: ' at nodes that no step has hit',
  any: '',
};

/** Describes the rounds of a plan in words. */
export function roundsLines(rounds: readonly Round[], width: number): readonly string[] {
  return [
    'Rounds (played until the load ends; the first measures how long an election takes):',
    ...rounds.flatMap(({ sequence, steps }, i) => [
      `  round ${i + 1}: ${sequence}`,
      ...steps.flatMap((step, k) => hang(`    ${k + 1}. `, stepText(step), width)),
    ]),
  ];
}

function stepText({ fault, at, from = {}, to }: Step): string {
  const start = from.after === undefined ? lengthText('after ', from) : `once ${conditionText(from)}`;
  const end = to.after === undefined ? lengthText('for ', to) || 'healed at once' : `until ${conditionText(to)}`;
  return `${start === '' ? '' : `${start}: `}${fault}${AIMS[at]}, ${end}`;
}

function conditionText(when: When): string {
  const step = `step ${(when.step ?? 0) + 1}`;
  const words = {
    started: `${step} is in force`,
    replaced: 'another node leads',
    behind: 'the others are far ahead',
    ending: `${step} begins to heal`,
    ended: `${step} is healed`,
  };
  return words[when.after ?? 'started'] + lengthText(', plus ', when);
}

function lengthText(prefix: string, { plus = 0 }: When): string {
  return plus === 0 ? '' : `${prefix}${plus} ${plus === 1 ? 'election' : 'elections'}`;
}
