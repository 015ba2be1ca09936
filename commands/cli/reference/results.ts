import { AUDIT, AUDIT_END, PROVED, RESOURCES, SHORTAGE, VIOLATED } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { orList } from '../../../runner/shared/text.js';
import { FILES } from '../../../runner/store/run-folder.js';
import { docOf, fieldsOf, membersOf } from './declarations.js';
import { code, definitions, table, type Blocks } from './markdown.js';

const NOTES = 'src/history/notes';

const RUN_FILES = {
  [FILES.run]:
    "The run's ID, start time, arguments and private folder, faultline's version, and the revision under test.",
  [FILES.plan]: 'The seed and all options.',
  [FILES.results]: "The verdict, its `headline`, each checker's findings, and the faults with their effects.",
  [FILES.history]: 'One [event](#events) per line.',
  [FILES.report]: 'The [report](../guide/reading-a-result.md). `explain.html` and the `.svg` files belong to it.',
  [FILES.log]: "faultline's own log.",
} satisfies Record<(typeof FILES)[keyof typeof FILES], string>;

const OTHER_FILES = {
  'timeline.json': 'The summary of a long run, for the results browser. Its format may change.',
  'messages.html': 'A message diagram, if a simulated run has a finding.',
  'nodes/<name>/log/': "Each node's output, without secrets. It is stored when the run ends.",
  'nodes/<name>/log-sizes.jsonl': "How long each log was at the run's events.",
  'services/': 'With `--compose`, the output of the services that are not nodes.',
};

const EXAMPLE_EVENT: Op = {
  index: 412,
  time: 5203345121,
  process: 7,
  type: 'ok',
  f: 'cas',
  value: [17, 23],
  key: 'k2',
  node: 'n3',
};

/** The type of the value of each note. Its doc comment describes the note. */
const MONITOR_NOTES = {
  leader: 'LeaderNote',
  leading: 'LeadingNote',
  roles: 'RolesNote',
  claim: 'ClaimNote',
  restart: 'RestartNote',
  exit: 'ExitNote',
  groups: 'GroupsNote',
  'group-data': 'GroupDataNote',
  shards: 'ShardsNote',
  'several-leaders': 'SeveralLeadersNote',
  clocks: 'ClocksNote',
  overload: 'OverloadNote',
  busy: 'BusyNote',
};

const RUNNER_NOTES = {
  [AUDIT]: 'The final reads are made in the middle of the load, while no fault is in force.',
  [AUDIT_END]: 'The load goes on after an audit.',
  [PROVED]: 'The check during the load has proved this `finding`. It stands even if a later check reaches a limit.',
  [VIOLATED]: 'The load ends, because the history already shows a violation.',
  [SHORTAGE]: `The load ends, because ${orList(RESOURCES.map(code))} is running short.`,
  patience: 'Nobody has stated how soon the system recovers, so from now on it gets at least `ms` milliseconds.',
  stall: 'faultline itself did not run for the `ms` milliseconds before this note.',
  replicas: "The nodes' own copies have been compared. The value counts the keys, and has an `example` that differs.",
  held: 'In stepping, a repetition has been interrupted. The value has its `key` and the `trace` of its statements.',
  judged: 'The load has stood still for this many milliseconds, while its first pass was judged.',
  stepped: 'Stepping has ended.',
  'first-pass':
    "The part of an application's run without faults has been judged. The value lists the tests that `failed`.",
};

export function resultsPage(): Blocks {
  return [
    '# Stored runs',
    'Each run is stored in `results/<suite>/<time>-<seed>/`, and `results/latest` points to the newest one. Runs ' +
      'are never overwritten. `faultline list` lists the runs, and `faultline check results/latest` judges one again.',
    ...fileBlocks(),
    ...eventBlocks(),
    '## Format numbers',
    "The JSON files, the first event of a history and each run's row in the index have `format: 1`. A history or row " +
      'without the field has that format too. The number keeps an older faultline from misreading newer files.',
    'If a file is damaged or too new, the message names the problem, and no command changes the file. `check` and ' +
      '`replay` need only the plan and the history. Without a readable plan, `check --model` can still judge the ' +
      'history.',
  ];
}

function fileBlocks(): Blocks {
  return [
    '## Files of a run',
    definitions('file', { ...RUN_FILES, ...OTHER_FILES }),
    'JSON schemas list the fields of [`run.json`](../schema/run.schema.json), ' +
      '[`plan.json`](../schema/plan.schema.json) and [`results.json`](../schema/results.schema.json).',
    'Each [life](../guide/reading-a-result.md#several-findings-in-one-run) of a run is stored in this way, and ' +
      '`life` in its plan says what it has inherited. The first life, and each that was the first to show a ' +
      'finding, has a folder of its own and a row in the index. The others are in `lives/2`, `lives/3` and so on ' +
      'inside the first, and have no pages. The life that gives the verdict lists all distinct findings under ' +
      '`lives` in its results.',
    'A run that crashes has no `results.json` or report, and the last entry of `runner.log` gives the error. If its ' +
      'history is cut off, `check` warns and judges the rest as an interrupted run.',
    '## Files of the results folder',
    '`index.html` is the page of the latest suite, repeated run or `collect`. The next one replaces it.',
    '`index.ndjson` has one row for each run, and keeps it after the run is deleted. A crashed run has the verdict ' +
      '`unfinished` and `crashed: true`. The row of an invalid run lists its distinct `findings`, with that of its ' +
      "headline first. Scripts should skip lines whose `format` is 2 or more, which record a suite's own state.",
    '`batches/<id>.json` lists the planned and finished runs of a suite or shard, for `collect`.',
  ];
}

function eventBlocks(): Blocks {
  return [
    '## Events',
    ['```json', JSON.stringify(EXAMPLE_EVENT), '```'].join('\n'),
    definitions('field', membersOf('src/history/op', 'Op')),
    'The process `monitor` records what it learns about the nodes:',
    table(['`f`', 'fields of `value`', 'meaning'], Object.entries(MONITOR_NOTES).map(noteRow)),
    'The process `runner` records each `phase` of the run, and these events among others:',
    definitions('`f`', RUNNER_NOTES),
    'The value of an event of the process `followers` is a call or an outcome of the followers of a log.',
  ];
}

function noteRow([f, type]: readonly [string, string]): Blocks {
  return [code(f), fieldsOf(NOTES, type).map(code).join(', '), docOf(NOTES, type)];
}
