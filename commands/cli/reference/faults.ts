import type { Nemesis } from '../../../src/plugin/nemesis.js';
import { nemeses } from '../../../runner/registry/built-ins.js';
import { SUBJECTS } from '../../../runner/run/plan/portfolio.js';
import { SCHEDULES } from '../../../runner/run/plan/schedule.js';
import { SEQUENCES } from '../../../runner/run/plan/sequences.js';
import { andList } from '../../../runner/shared/text.js';
import { code, table, type Blocks } from './markdown.js';

/** The kinds that only choose the nodes to hit. Several nemeses have all of them. */
const TARGETS = ['one', 'minority', 'majority', 'all', 'leader'];
const TARGET_LIST = andList(TARGETS.map(code));

export function faultsPage(): Blocks {
  return [
    '# Faults and schedules',
    'Select faults with `--nemesis NAME` or `--nemesis NAME/KIND`. `faultline doctor` lists those that work on ' +
      `your cluster, and what the others need. The kinds ${TARGET_LIST} ` +
      'choose which nodes a fault hits. `minority` hits the largest possible minority. [Schedules](#schedules) ' +
      'combine faults into [sequences](#sequences).',
    ...Object.values(nemeses).flatMap(nemesisBlocks),
    '## `admin`',
    'Makes the [administrative calls](../guide/leaders.md) that the system offers, such as moving a shard. Select a ' +
      'single call with `--nemesis admin/NAME`. With `--at`, `--attach` and `--kube`, the calls run only if you ' +
      'ask for them with `--nemesis`.',
    ...scheduleBlocks(),
  ];
}

function nemesisBlocks({ name, description, kinds, kindsIfNamed = [] }: Nemesis): Blocks {
  const hasTargets = TARGETS.every((kind) => kind in kinds && !kindsIfNamed.includes(kind));
  const others = Object.entries(kinds).filter(([kind]) => !hasTargets || !TARGETS.includes(kind));
  const rows = others.map(([kind, text]) => [
    kindsIfNamed.includes(kind) ? `${code(kind)} (runs only if named)` : code(kind),
    text,
  ]);
  return [
    `## ${code(name)}`,
    hasTargets ? `${description} Choose the nodes with the kinds ${TARGET_LIST}.` : description,
    table(['kind', 'effect'], rows),
  ];
}

function scheduleBlocks(): Blocks {
  const schedules = Object.entries(SCHEDULES).filter(([name]) => !(name in SEQUENCES));
  const subjectsOf = (sequence: string): readonly string[] =>
    Object.keys(SUBJECTS).filter((name) => SUBJECTS[name]?.sequences.includes(sequence));
  return [
    '## Schedules',
    'Select one with `--schedule`. [Choosing faults](../guide/faults.md) says which to use.',
    table(
      ['schedule', 'description'],
      schedules.map(([name, { description }]) => [code(name), description]),
    ),
    '## Sequences',
    'Each round of a run plays one sequence. `--schedule` also takes their names.',
    table(
      ['sequence', 'what it does', 'in the schedules'],
      Object.entries(SEQUENCES).map(([name, { description }]) => [
        code(name),
        description,
        subjectsOf(name).map(code).join(', '),
      ]),
    ),
  ];
}
