import { LOG_KINDS, LOG_RULES, TRANSACTION_KINDS } from '../../../runner/registry/figures.js';
import { EXCUSES } from '../../../runner/run/judge/log-excuses.js';
import { capitalized } from '../../../runner/shared/text.js';
import { membersOf } from './declarations.js';
import { code, definitions, list, table, type Blocks } from './markdown.js';
import { OTHER_KINDS } from './other-kinds.js';

const sentence = (clause: string): string => `${capitalized(clause)}.`;

export function findingsPage(): Blocks {
  return [
    '# Kinds of finding',
    'Every finding has a `kind`, which `--known` accepts. In a test of an application, the kind is the name of the ' +
      'test. Some models of `faultline check` have further kinds, which their messages explain.',
    ...Object.entries(OTHER_KINDS).flatMap(([title, kinds]) => [`## ${title}`, definitions('kind', kinds)]),
    'A stack trace that the program survives is no finding. To fail such a run, add its message to `logPatterns`.',
    '### Lines that do not count',
    'An exit or a line in a log is no finding if faultline gave the node a reason for it. The report then says when ' +
      'or why the line was written:',
    list(Object.values(EXCUSES)),
    '## Transactions',
    'Whether a kind is a violation depends on the [isolation level](workloads.md#promises).',
    table(
      ['kind', 'the rule that was broken'],
      Object.entries(TRANSACTION_KINDS).map(([kind, [demand]]) => [code(kind), sentence(demand)]),
    ),
    '## Logs of a broker',
    table(['kind', 'the rule that was broken', 'counts as'], Object.keys(LOG_KINDS).map(logRow)),
    '## The fields of a finding',
    'In `results.json` and in the library, a finding is an entry of `anomalies`.',
    definitions('field', membersOf('src/plugin/checker', 'Anomaly')),
  ];
}

function logRow(name: string): Blocks {
  const kind = name as keyof typeof LOG_KINDS;
  const rule = LOG_RULES[kind] ?? 'a reader may get only records that were sent';
  return [code(kind), sentence(rule), whenForbidden(LOG_KINDS[kind][3])];
}

function whenForbidden(forbids: (typeof LOG_KINDS)[keyof typeof LOG_KINDS][3]): string {
  const nothing = { name: '', losesNothing: false, repeatsNothing: false, order: 'any' } as const;
  if (forbids(nothing)) return 'A violation of every promise';
  if (forbids({ ...nothing, losesNothing: true })) return 'A loss';
  return forbids({ ...nothing, repeatsNothing: true }) ? 'A duplicate' : 'Reordering';
}
