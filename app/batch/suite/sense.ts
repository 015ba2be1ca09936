import { systems } from '../../registry/built-ins.js';
import type { Mistake } from './mistakes.js';
import { isSearch } from '../batch-item.js';
import type { Draft } from './draft.js';

/** These say something only of a search. */
const OF_A_SEARCH = ['jobs', 'keepGoing', 'budget'] as const;

/** What can be read, and is not what anybody means. */
export function senseless(draft: Draft): readonly Mistake[] {
  return [...badSeeds(draft), ...(isSearch(draft.options) ? [] : [...searchOptions(draft), ...neverTheirTurn(draft)])];
}

function badSeeds({ entry, options, seeds, at, whence }: Draft): readonly Mistake[] {
  if (seeds.length === 0)
    return [{ message: `${at('seeds')}: that makes no run`, hint: 'Write a number from 1 up, or a list of seeds.' }];
  const wrong = seeds.find((seed) => seed < 0 || seed >= 2 ** 32);
  if (wrong !== undefined)
    return [
      { message: `${at('seeds')}: ${wrong} is not a seed`, hint: `Seeds are whole numbers from 0 to ${2 ** 32 - 1}.` },
    ];
  return Array.isArray(entry.seeds) && options.seed !== undefined
    ? [
        {
          message: `${at('seeds')}: a seed is given besides (${whence('seed') ?? ''})`,
          hint: 'Leave one of the two out.',
        },
      ]
    : [];
}

function searchOptions({ entry, overridden, at }: Draft): readonly Mistake[] {
  if (overridden.includes('cluster') || overridden.includes('runs')) return [];
  return OF_A_SEARCH.filter((key) => entry[key] !== undefined).map((key) => ({
    message: `${at(key)}: only for a search`,
    hint:
      key === 'budget'
        ? 'Add cluster: sim and runs: 1000, or leave it out: ' +
          'faultline test --budget limits the time of the whole suite.'
        : 'Add cluster: sim and runs: 1000, or leave it out.',
  }));
}

/** Several workloads take turns over the runs: with fewer runs some would silently never come. */
function neverTheirTurn({ options, seeds, at, whence }: Draft): readonly Mistake[] {
  const names = options.workload ?? [];
  const workloads = names.join() === 'all' ? (systems[options.system ?? 'paxos']?.workloads.length ?? 1) : names.length;
  const runs = seeds.length * (options.runs ?? 1);
  if (workloads <= runs) return [];
  return [
    {
      message:
        `${whence('workload') ?? at('workload')}: ${workloads} workloads take turns, ` +
        `and there ${runs === 1 ? 'is one run' : `are ${runs} runs`}`,
      hint: `Write matrix: { workload: [...] } for a run of each, or seeds: ${workloads}.`,
    },
  ];
}
