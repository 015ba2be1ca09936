import { PATIENCE_MS } from '../../../src/plugin/limits.js';
import { requiredIn } from '../../../src/plugin/operation.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { workloads } from '../../../runner/registry/built-ins.js';
import { COMPACT_MS } from '../../../runner/run/record/rounds/compaction.js';
import { andList, formatDuration } from '../../../runner/shared/text.js';
import { TRANSFER_MS } from '../../../targets/client-file/controls.js';
import { identifierOf } from '../../../targets/client-file/members.js';
import { PRIMARY_MS } from '../../../targets/client-file/session.js';
import { SETTING_ROWS, type SettingRow } from '../../../targets/client-file/settings.js';
import { NODE_FIELDS, TRAIT_FIELDS } from '../../../targets/client-file/traits.js';
import { SETUP_MS } from '../../../targets/client-file/trial.js';
import { signatureOf } from '../../../targets/client-file/workloads.js';
import { CALL_MS } from '../../../src/plugin/membership/changes.js';
import * as app from '../../../applications/entries/reference.js';
import { membersOf } from './declarations.js';
import { code, definitions, table, type Blocks } from './markdown.js';

const APP_TYPES = 'src/plugin/app-tests';

/** The exports of a client file that are neither operations nor settings. */
const OTHER_EXPORTS = {
  'connect(node)': "Opens one client's connection. Without it, `db` is the node.",
  'close(db)': 'Closes that connection.',
  'setup(db)': 'Runs once before the load. It must also work if its tables already exist.',
  'create(db, key)': 'For the workloads `queue` and `log`, creates a queue or a partition.',
  'remove(db, key)': 'Deletes each key after the run.',
  'status(node)': "Returns [the node's role and term](plugins.md#status). It may throw while the node is down.",
  'compact(node)': 'Makes the node take a snapshot and discard its log.',
  'transfer(leader, to)': 'Asks the leader to hand over. It may ignore `to`, and needs `status` or `primary`.',
  members: '[Removes and adds members](#members).',
  admin: 'The result of `defineAdmin`: calls that run during the load, such as moving a shard.',
};

const TIME_LIMITS_MS = {
  setup: SETUP_MS,
  primary: PRIMARY_MS,
  compact: COMPACT_MS,
  transfer: TRANSFER_MS,
  'members.remove': CALL_MS.remove,
  'members.add': CALL_MS.add,
  'members.list': CALL_MS.list,
};

export function exportsPage(): Blocks {
  return ['# Exports of client files and test files', ...clientFileBlocks(), ...testFileBlocks()];
}

function clientFileBlocks(): Blocks {
  const startOnly = NODE_FIELDS.filter((name) => name !== 'start' && name !== 'nodes');
  return [
    '## Client files',
    '[Your own system](../guide/your-own-system.md) explains how to write a file for `--client`. A program in ' +
      '[another language](../guide/other-languages.md) has the same exports. For a known database, ' +
      'a file may leave out the operations, and faultline then keeps its built-in client.',
    'The names in this section are reserved. An export that has one of them and the wrong shape is an error, so do ' +
      'not export a helper by such a name.',
    '### Operations',
    'A workload is available if the file exports its operations. `db` is the result of `connect`, and the last ' +
      'argument of every function is an `AbortSignal`. [Workloads](workloads.md#workloads) describes the results.',
    table(['group', 'functions', 'optional functions'], Object.values(workloads).map(operationsRow)),
    'A _group_ is an object that holds the functions of one workload, as in ' +
      '`export const append = { read, append }`. You also need one if a function could belong to several workloads, ' +
      'as with `set` and `counter`. A group may have its own `connect`, `setup`, `remove` and `close`.',
    '### Settings',
    settingsTable(SETTING_ROWS),
    '`ready` and `primary` get the nodes that clients connect to, voters such as sentinels, and any other nodes that ' +
      'the file names. To get the tiers that faultline has only guessed too, export `tiers`.',
    '### Other exports',
    definitions('export', OTHER_EXPORTS),
    'Besides `host` and `port`, a node has these fields:',
    definitions('field', membersOf('targets/client-file/nodes', 'FileNode')),
    '### Members',
    '`via` is the leader, which may be `node` itself. If no leader is known, the other members take turns.',
    definitions('in `members`', membersOf('targets/client-file/controls-export', 'FileMembers')),
    '### Fields of a system',
    `A file can export [the fields of \`defineSystem\`](plugins.md#definesystem): ${andList(TRAIT_FIELDS.map(code))}.`,
    'They overrule what an adapter or a known database says, but add to its patterns and its excluded faults. ' +
      'Functions read the options from `node.options`. A program in another language can set only those fields that ' +
      'are not functions.',
    '`survivesOneLoss` implies `durable = false`, and can use `ready` in place of `settled`.',
    '### Starting nodes',
    'A file that exports `start(node, run)` starts its own nodes, unless an option names others. `nodes` is then ' +
      `their number, which defaults to 1. Only such a file can export ${andList(startOnly.map(code))}.`,
    '### Time limits',
    table(
      ['call', 'limit'],
      Object.entries(TIME_LIMITS_MS).map(([call, ms]) => [code(call), formatDuration(ms)]),
    ),
  ];
}

function operationsRow(workload: Workload): Blocks {
  const { operations, onlyIfGrouped = false } = workload;
  const signatures = (names: readonly string[]): string =>
    names.map((f) => code(signatureOf(f, operations[f]))).join(', ');
  const required = requiredIn(operations);
  const optional = Object.keys(operations).filter((f) => !required.includes(f));
  const group = code(identifierOf(workload));
  return [onlyIfGrouped ? `${group} (only as a group)` : group, signatures(required), signatures(optional)];
}

function testFileBlocks(): Blocks {
  return [
    '## Test files of applications',
    '[Your application](../guide/applications.md) explains how to write a file for `--app`.',
    '### Tests',
    'The export `tests` is an object of named tests. Each has these fields:',
    definitions('field', membersOf(APP_TYPES, 'AppTest')),
    'A rule gets the result of `read`, and the calls that began before that read ended. A call has these fields:',
    definitions('field', membersOf(APP_TYPES, 'AppCall')),
    '### `api`',
    definitions('member', membersOf(APP_TYPES, 'AppApi')),
    'A request takes these options:',
    definitions('option', membersOf(APP_TYPES, 'RequestOptions')),
    '### Settings of a test file',
    settingsTable(app.SETTING_ROWS),
    `\`settleMs\` defaults to at least ${formatDuration(PATIENCE_MS)}, like the [time to recover]` +
      `(thresholds.md#the-time-to-recover). \`leaseMs\` defaults to ${formatDuration(app.COMMON_LEASE_MS)}, ` +
      `and \`startMs\` to ${formatDuration(PATIENCE_MS)}.`,
    'Two more exports hold shell commands. An object gives them for each service.',
    definitions('export', {
      prepare: 'A command or a list of commands that migrate and seed the database, once before the start.',
      command: 'The command that starts the server in a dev container.',
    } satisfies typeof app.COMMAND_EXAMPLES),
  ];
}

function settingsTable(settings: Readonly<Record<string, SettingRow>>): string {
  return table(
    ['export', 'example', 'meaning'],
    Object.entries(settings).map(([name, { example, meaning }]) => [code(name), code(example), meaning]),
  );
}
