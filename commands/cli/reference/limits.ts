import { EXIT } from '../../../src/errors.js';
import { MAX_DEPTH } from '../../../src/history/json.js';
import { MAX_NAMES } from '../../../src/history/table/builder.js';
import { MAX_SEARCH_RUNS } from '../../../src/options/test-options.js';
import { MAX_GROUPS } from '../../../src/plugin/statuses.js';
import { MAX_TEXT_BYTES, MEBIBYTE, PIPE_WAIT_MS } from '../../../src/text-file.js';
import * as gzip from '../../../runner/formats/gzip.js';
import * as dbcop from '../../../runner/formats/import/dbcop.js';
import { MAX_CONVERTED } from '../../../runner/formats/import/edn-atoms.js';
import { MAX_KEY } from '../../../runner/formats/import/edn.js';
import { MAX_SAMPLE_BYTES } from '../../../runner/formats/import/open-history.js';
import { MAX_EVENT_BYTES } from '../../../runner/formats/lines.js';
import * as figures from '../../../runner/registry/figures.js';
import { WHOLE } from '../../../runner/report/long/room.js';
import { formatDuration, showCount } from '../../../runner/shared/text.js';
import * as stored from '../../../runner/store/stored-json.js';
import * as app from '../../../applications/entries/reference.js';
import * as suite from '../../batch/suite/mistakes.js';
import * as yaml from '../../batch/suite/yaml-mistakes.js';
import * as sorting from '../../check/orders.js';
import { showShare, showSize, table, type Blocks } from './markdown.js';

export function limitsPage(): Blocks {
  return [
    '# Limits',
    `A file beyond a limit is refused with exit code ${EXIT.usage}.`,
    ...historyBlocks(),
    ...applicationBlocks(),
    ...suiteBlocks(),
    ...runBlocks(),
    ...timeBlocks(),
    ...spaceBlocks(),
  ];
}

function historyBlocks(): Blocks {
  return [
    '## History files',
    limits({
      'An event with its value, or a line': showSize(MAX_EVENT_BYTES),
      'Levels of lists and maps inside each other': showCount(MAX_DEPTH),
      'Characters in an EDN ratio, or in a number in another base': showCount(MAX_CONVERTED),
      'A list or map as the key of an EDN map': showSize(MAX_KEY),
      'Pairs of a range query and a row that have the same key': showCount(figures.MAX_PAIRS),
      "A file in dbcop's format": showSize(dbcop.MAX_MEBIBYTES * MEBIBYTE),
      'A gzip file, unpacked': showSize(gzip.MAX_BYTES),
      [`The compression ratio of a gzip file beyond ${showSize(gzip.ANY_RATIO_BYTES)}`]: showCount(gzip.MAX_RATIO),
    }),
    'An uncompressed file is limited only by memory, so pipe a larger gzip file through `gzip -dc`. If a log has no ' +
      `event in its first ${showSize(MAX_SAMPLE_BYTES)}, pass \`--format\`. \`check\` keeps up to ` +
      `${showSize(sorting.MAX_BYTES)} of standard input in a temporary file.`,
    'Files are streamed. One is held in memory only if its format has no times, if its records have both a call time ' +
      'and a return time, or if `--order` or `--join` must sort it.',
  ];
}

function applicationBlocks(): Blocks {
  const { openApi } = app;
  return [
    '## Test files',
    limits({
      'Tests in a file for `--app`': showCount(app.MAX_TESTS),
      'Actions in a test without rules': showCount(app.MAX_COMPARED_ACTIONS),
      'Different names of functions in a run, counting `setup` and `read`': showCount(MAX_NAMES),
      'A response, once it is decompressed': showSize(app.MAX_RESPONSE_BYTES),
      'The result of a function, as JSON': showSize(app.MAX_RESULT_LENGTH),
    }),
    '## OpenAPI documents',
    limits({
      'A document in JSON': showSize(openApi.MAX_BYTES),
      'A document in YAML': showSize(openApi.MAX_YAML_BYTES),
      'Files that a document refers to, whose sizes count toward its own': showCount(openApi.MAX_FILES),
      Operations: showCount(openApi.MAX_OPERATIONS),
      'Values, with aliases and references expanded': showCount(openApi.MAX_VALUES),
      'Levels of nesting': showCount(openApi.MAX_DEPTH),
      'References that lead from one to the next': showCount(openApi.MAX_CHAIN),
    }),
  ];
}

function suiteBlocks(): Blocks {
  return [
    '## Suites and other files',
    'Suites, `faultline.json`, lists of hosts and password files must be UTF-8, or UTF-16 with a byte order mark, ' +
      `and at most ${showSize(MAX_TEXT_BYTES)}. A pipe, as in \`--suite <(./generate)\`, must end within ` +
      `${formatDuration(PIPE_WAIT_MS)}.`,
    limits({
      'Keys, values and punctuation marks in a suite, with its aliases expanded': showCount(yaml.MAX_TOKENS),
      'Aliases (`*name`) in a suite': showCount(yaml.MAX_ALIASES),
      'Levels of lists and maps inside each other in a suite': showCount(yaml.MAX_DEPTH),
      'Entries, counting each combination of a matrix': showCount(suite.MAX_COMBINATIONS),
      'Items in one `exclude`': showCount(suite.MAX_EXCLUSIONS),
      'Runs of a suite, where a search counts as one': showCount(suite.MAX_RUNS),
      'Runs of a search': showCount(MAX_SEARCH_RUNS),
      '`plan.json`, `run.json` or `results.json` of a stored run': showSize(stored.MAX_BYTES),
    }),
  ];
}

function runBlocks(): Blocks {
  return [
    '## Large runs',
    `faultline follows at most ${MAX_GROUPS} of the groups that a system reports. A report shows only a selection if ` +
      `its run has more than ${showCount(WHOLE.operations)} operations, ${showCount(WHOLE.faults)} faults or ` +
      `${showCount(WHOLE.findings)} findings.`,
  ];
}

function timeBlocks(): Blocks {
  return [
    '## Time limits',
    limits({
      'The start of a compose project, besides what its health checks allow': formatDuration(figures.PROJECT_START_MS),
      'A command of `prepare`': formatDuration(figures.PREPARE_MS),
      'A command of `prepare` that prints nothing': formatDuration(figures.PREPARE_SILENT_MS),
    }),
    'See also the time limits of [adapters](plugins.md#time-limits), of [client files](exports.md#time-limits) and ' +
      'of [the recovery](thresholds.md#the-time-to-recover).',
  ];
}

function spaceBlocks(): Blocks {
  const { start, later } = figures.REDIS_ROOM;
  const { share, least, most } = figures.QUOTA_RESERVE;
  const room = (needed: typeof start): string => `${showShare(needed.share)} and at least ${showSize(needed.bytes)}`;
  return [
    '## Space and memory',
    'A run beside your data needs this much free space:',
    table(
      ['where', 'free space'],
      [
        ['The `maxmemory` of a Redis that evicts keys, at the start', room(start)],
        ['The same, during the run', room(later)],
        ["A server's quota", `${showShare(share)}, but at least ${showSize(least)} and at most ${showSize(most)}`],
        ['The memory of each container under `--kube`, at the start', showSize(figures.POD_ROOM_BYTES)],
      ],
    ),
    `On the Docker cluster, \`disk/full-disk\` fills a disk of ${showSize(figures.VOLUME_BYTES)}, and the \`memory\` ` +
      `nemesis limits each program to ${showSize(figures.PROGRAM_BYTES)}.`,
    `Unsynced writes survive a power failure once they are ${formatDuration(figures.WRITE_BACK_MS)} old, or once ` +
      `${showSize(figures.MOST_KEPT_BYTES)} have been overwritten.`,
  ];
}

function limits(rows: Readonly<Record<string, string>>): string {
  return table(['what', 'limit'], Object.entries(rows));
}
