import type { Cluster, Node } from '../../../src/control/cluster.js';
import type { DatabaseHints } from '../../../src/control/deployment.js';
import { TEST_OPTIONS } from '../../../src/options/test-options.js';
import { leaderLimitMs, PATIENCE_MS } from '../../../src/plugin/limits.js';
import type { Run } from '../../../src/plugin/system.js';
import { ADMIN_CALL_MS } from '../../../runner/registry/built-ins.js';
import { DEFAULT_LIMITS } from '../../../runner/registry/models.js';
import { HEAL_MS } from '../../../runner/run/record/heal-phase.js';
import { CALL_MS } from '../../../runner/run/record/recording.js';
import { formatDuration } from '../../../runner/shared/text.js';
import { membersOf } from './declarations.js';
import { code, definitions, table, type Blocks } from './markdown.js';
import { CLIENT_FIELDS, systemFieldBlocks } from './plugin-fields.js';

/** Rows of: what is limited, the default, and how to change it. */
const TIME_LIMITS: readonly (readonly string[])[] = [
  [
    'A node starts or restarts',
    `${formatDuration(PATIENCE_MS)}. If the time to recover is stated, that decides about a restart.`,
    '`startMs`',
  ],
  ['A client connects, or performs an operation', TEST_OPTIONS.callTimeout.defaultText, '`--call-timeout`'],
  ['`status` or `primaries` answers', formatDuration(leaderLimitMs({})), '`statusMs`'],
  [
    'A fault of the schedule `independent` lasts',
    TEST_OPTIONS.faultLength.defaultText,
    '`detectionMs`, `--fault-length`',
  ],
  ['A nemesis starts or stops a fault', formatDuration(CALL_MS), 'grows with `startMs`'],
  ['A nemesis heals its faults at the end', formatDuration(HEAL_MS), 'grows with `startMs`'],
  ['An administrative call returns', formatDuration(ADMIN_CALL_MS), '`--admin-timeout`'],
  [
    'Every client succeeds after healing',
    `[at least ${formatDuration(PATIENCE_MS)}](thresholds.md#the-time-to-recover)`,
    '`recoveryMs`, `--liveness-bound`',
  ],
  ['A checker reaches its verdict', formatDuration(DEFAULT_LIMITS.timeLimitMs), '`faultline check --time-limit`'],
];

/** The members of an exported interface that most adapters and nemeses need. */
interface CommonMembers {
  readonly heading?: string;
  readonly module: string;
  readonly type: string;
  readonly names: readonly string[];
  /** The type that users see, if it extends this one. */
  readonly exportedAs?: string;
}

const COMMON_MEMBERS: readonly CommonMembers[] = [
  {
    module: 'src/control/deployment',
    type: 'DatabaseHints',
    exportedAs: 'DatabaseDraft',
    names: ['name', 'port', 'imageWords'] satisfies (keyof DatabaseHints)[],
  },
  {
    heading: 'node',
    module: 'src/control/cluster',
    type: 'Node',
    names: [
      ...(['name', 'index', 'tier', 'dataDir', 'logDir', 'endpoint', 'listen', 'peer'] satisfies (keyof Node)[]),
      ...(['exec', 'upload', 'download', 'restart', 'signal', 'state', 'wipe'] satisfies (keyof Node)[]),
    ],
  },
  {
    heading: 'run',
    module: 'src/plugin/system',
    type: 'Run',
    names: ['id', 'random', 'clock', 'cluster', 'workload', 'promise', 'systemOptions', 'log'] satisfies (keyof Run)[],
  },
  {
    heading: 'run.cluster',
    module: 'src/control/cluster',
    type: 'Cluster',
    names: ['provider', 'ownership', 'nodes', 'net', 'supports'] satisfies (keyof Cluster)[],
  },
];

export function pluginsPage(): Blocks {
  return [
    '# The plug-in interface',
    'For an introduction, see [testing your own system](../guide/your-own-system.md).',
    '## `defineSystem`',
    'A [client file](exports.md#fields-of-a-system) can export these fields too. Those that end in `Ms` are in ' +
      'milliseconds.',
    ...systemFieldBlocks(),
    '## `client`',
    definitions('field', CLIENT_FIELDS),
    '## `status`',
    definitions('field', membersOf('src/plugin/node-status', 'NodeStatus')),
    'Each entry of `groups` has its own `role`, `leader`, `term` and `gauges`.',
    '## `members`',
    'These are the members of an adapter. [A client file](exports.md#members) has simpler ones.',
    definitions('member', membersOf('src/plugin/system', 'Members')),
    '## `defineDatabase`',
    '`defineDatabase` takes [three functions](../guide/known-databases.md), and accepts ' +
      '`logPatterns` as `defineSystem` does. The following members help faultline find the database among the ' +
      'services of a project.',
    ...COMMON_MEMBERS.flatMap(memberBlocks),
    '## Time limits',
    table(['step', 'default', 'set by'], TIME_LIMITS),
  ];
}

function memberBlocks({ heading, module, type, names, exportedAs = type }: CommonMembers): Blocks {
  return [
    heading === undefined ? '' : `## ${code(heading)}`,
    definitions('member', membersOf(module, type, names)),
    `The exported type ${code(exportedAs)} documents the other members.`,
  ];
}
