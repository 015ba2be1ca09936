import { groupBy } from '../../src/history/group-by.js';
import { STAND_IN } from '../../src/secrets/password-list.js';
import { decisiveFindings } from '../../runner/analysis/results.js';
import { answerOf } from '../../runner/report/answer.js';
import { testLines } from '../../runner/report/console/app-tests.js';
import { code, fenced, inline } from '../../runner/report/markdown.js';
import type { Fact } from '../../runner/report/setup.js';
import type { JudgedRun } from '../../runner/run/report-pages.js';
import { VERDICT_LOOKS } from '../../runner/shared/answer.js';
import { FEW_EDGES, isInWords, proofLines } from '../../runner/shared/findings.js';
import { clip, inert, plural, shellWord } from '../../runner/shared/text.js';
import { failedHolds, hasFailedOnlyAtHolds } from '../../runner/store/failed-holds.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import type { Excerpt } from './excerpt.js';
import type { BundledProject } from './project.js';
import { relativePath } from '../../runner/shared/paths.js';

const WIDTH = 110;

interface IssueParts extends JudgedRun {
  readonly facts: readonly Fact[];
  readonly project: BundledProject;
  readonly excerpt: Excerpt | undefined;
  readonly caveats: readonly string[];
}

/** The text to paste into an issue. */
export function issueText(parts: IssueParts): string {
  const { plan, run, results, project, excerpt, caveats } = parts;
  const { verdict, sentence, extent, cause, calls } = answerOf(results);
  const hasStandIn = [...project.entries.map(({ bytes }) => bytes), project.variables.join(), plan.command].some(
    (text) => text.includes(STAND_IN),
  );
  const clock = plan.world === undefined ? `on ${run.started.slice(0, 10)}, in UTC` : 'in simulated time';
  const blocks = [
    `# ${VERDICT_LOOKS[verdict].word}: ${prose(sentence)}`,
    `Result of faultline ${prose(run.version)}: ${prose(extent.join(' · '))}.`,
    cause !== undefined && `Cause: ${prose(cause)}`,
    ...findingBlocks(results),
    calls !== undefined && prose(calls),
    '## Setup',
    ...setupBlocks(parts),
    ...(excerpt?.brief ? ['## What happened', `From \`logs.txt\`, ${prose(clock)}:`, fenced(excerpt.brief)] : []),
    '## To repeat it',
    'In the unpacked archive:',
    fenced(inert(commandsOf(parts).join('\n')), 'sh'),
    needsOf(plan),
    hasStandIn && `Every password that faultline recognized was replaced by \`${STAND_IN}\`.`,
    caveats.map((text) => `- ${prose(text)}`).join('\n'),
    'The report is `run/report.html`. The same folder has the history of all operations and the full logs.',
  ];
  return `${blocks.flatMap((block) => (block ? block.trimEnd() : [])).join('\n\n')}\n`;
}

/** The tests of an application, and the leading finding unless it is one of them. */
function findingBlocks(results: StoredResults): string[] {
  const { tests = [] } = results;
  const [lead] = decisiveFindings(results);
  const blocks = tests.length === 0 ? [] : [fenced(testLines(results, { columns: WIDTH, color: false }).join('\n'))];
  if (lead === undefined || tests.some(({ verdict }) => verdict === 'invalid')) return blocks;
  if (!isInWords(lead)) return [...blocks, `Finding: ${prose(clip(lead.message, 600))}`];
  return [...blocks, fenced(proofLines(lead, WIDTH, FEW_EDGES).join('\n'))];
}

/** Issue trackers turn mentions, numbers and addresses into links even if they are escaped. */
function prose(text: string): string {
  return text
    .split(/(\S*(?:@\w|#\d|:\/\/|www\.)\S*)/)
    .map((part, i) => (i % 2 === 0 ? inline(part) : code(part)))
    .join('');
}

function setupBlocks({ plan, run, results, facts }: IssueParts): string[] {
  const { workload, concurrency, nodes, system, cluster, bugs, deployed } = plan;
  const load = plan.app === undefined ? `the workload ${workload}` : `the file ${plan.app}`;
  const test = `${load} with ${plural(concurrency, 'client')} on ${plural(nodes, 'node')}`;
  const all: Fact[] = [
    ...facts,
    ['Test', `${test} (${system}, ${cluster})`],
    ['Bugs switched on', bugs.join(', ')],
    ['Revision', run.revision ?? ''],
  ];
  const servers = [...groupBy(results.nodes, ({ command }) => command)].flatMap(([command, same]) =>
    command ? `# ${same.map(({ name, label = name }) => label).join(', ')}\n${clip(command, 600)}` : [],
  );
  if (deployed?.database)
    servers.push(
      `# The servers' settings, which a client may override\n${clip(JSON.stringify(deployed.database.settings), 800)}`,
    );
  return [
    all.flatMap(([name, text]) => (text === '' ? [] : `- **${name}:** ${prose(text)}`)).join('\n'),
    servers.length === 0 ? '' : fenced(inert(servers.join('\n'))),
  ];
}

function commandsOf({ plan, results, project: { start, variables, needsInstall } }: IssueParts): string[] {
  const replay = `faultline replay ${relativePath(start, 'run')}`;
  const isExact = plan.world !== undefined || hasFailedOnlyAtHolds(results);
  // Otherwise a replay needs luck, and faults or holds.
  const isRepeatable = results.faults.length > 0 || failedHolds(results).length > 0;
  const live = isRepeatable ? replay + (results.verdict === 'invalid' ? ' --times 3' : '') : plan.command;
  return [
    ...(needsInstall ? ['npm install'] : []),
    ...(start === '.' ? [] : [`cd ${shellWord(start)}`]),
    ...variables.map(([name, value]) => `export ${name}=${shellWord(value)}`),
    isExact ? replay : live,
  ];
}

function needsOf({ deployed, access, world, command, app }: StoredPlan): string {
  const start = deployed?.deployment.start;
  if (start !== undefined)
    return `This runs the command ${code(start)}. The application is not in the archive, so add \`--start-in FOLDER\`.`;
  if (deployed?.deployment.compose) return 'This needs Docker Compose and the images, which are not in the archive.';
  if (deployed === undefined && access === undefined)
    return world === undefined ? "The system's programs must be installed." : 'The same version repeats it exactly.';
  if (app !== undefined && deployed?.deployment.at)
    return 'The application is not in the archive. Start it, and name its address with `--at`.';
  const where = deployed?.deployment.at ? 'in the command' : `in ${code(command)}`;
  return `The servers and their credentials are not in the archive. Set up similar ones, and name them ${where}.`;
}
