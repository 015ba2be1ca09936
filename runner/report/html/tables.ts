import { systemName } from '../../store/deployed.js';
import { faultNames } from '../../store/fault-names.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../store/schema.js';
import { clipWords, plural, showMs } from '../../shared/text.js';
import { html, type Markup } from './escape.js';
import { link, section, tableOf } from './parts.js';
import { figuresText, figureValue } from '../../shared/result-answer.js';
import { runnableCommand } from '../../shared/invocation.js';

/** The file names of the other pages in the report's folder, if they exist. */
export interface PagesBeside {
  readonly explanation: string | undefined;
  readonly messages: string | undefined;
}

const MAX_FIGURES = 240;

/** The settings of the run, and the command that repeats it. */
export function planSection(plan: StoredPlan, run: StoredRun, results: StoredResults): Markup {
  const rate = plan.rate === 0 ? 'as fast as possible' : `${plan.rate} operations per second`;
  const bursts = results.bursts === undefined ? '' : `, and more in ${plural(results.bursts.count, 'burst')}`;
  const boundMs = results.livenessBoundMs;
  const ofSystem = [
    ['system options', JSON.stringify(plan.systemOptions)],
    ['bugs enabled', plan.bugs.join(', ') || 'none'],
  ] as const;
  const facts: readonly (readonly [string, string])[] = [
    ['seed', String(plan.seed)],
    [
      'system',
      `${systemName(plan)}, ${plural(plan.nodes, 'node')} on cluster ${plan.cluster}` +
        (plan.links === undefined ? '' : `, with ${plan.links}`),
    ],
    ...(plan.app === undefined ? ofSystem : []),
    ['workload', `${plan.app ?? plan.workload}, ${clientsOf(plan)}, ${rate}${bursts}`],
    ['faults', faultNames(plan).join(', ') || 'none'],
    ['load phase', `${(results.rounds?.loadMs ?? plan.timeMs) / 1000} s`],
    ['limits', `call timeout ${plan.callTimeoutMs} ms, recovery within ${boundMs} ms after healing`],
    ['run', `${run.id}, started ${run.started}, faultline ${run.version}`],
    ['history', plural(results.events, 'event')],
    ['duration', `${showMs(results.durationMs)}, including ${showMs(results.checkMs)} for checking`],
  ];
  return html`<section id="plan"><h2>Plan</h2><p>Repeat the run:</p>
    <pre><code>${runnableCommand(plan.command)}</code></pre>
    <p>Check the stored history again, where FOLDER holds this page:</p>
    <pre><code>${runnableCommand('faultline check FOLDER')}</code></pre>
    <dl>${facts.map(([name, text]) => html`<dt>${name}</dt><dd>${text}</dd>`)}</dl></section>`;
}

/** The figures of the safety checkers in one line, such as the time that a message took to be delivered. */
export function figuresLine({ checkers }: StoredResults): Markup | false {
  const text = figuresText(checkers.flatMap(({ judges, figures = [] }) => (judges === 'safety' ? figures : [])));
  return text !== '' && html`<p class="meta" id="main-figures">${clipWords(text, MAX_FIGURES)}</p>`;
}

/** The figures that the checkers gave, if any. */
export function figuresSection({ checkers }: StoredResults): Markup | false {
  const rows = checkers.flatMap(({ name, figures = [] }) => figures.map((one) => [name, one.label, figureValue(one)]));
  const table = tableOf('Figures of the checkers', ['checker', 'figure', 'value'], rows, 2);
  return rows.length > 0 && section('figures', 'Figures', table);
}

/** Links to the other files of the run. */
export function filesSection({ explanation, messages }: PagesBeside, withClocks: boolean): Markup {
  const files: readonly (readonly [string, string])[] = [
    ['history.ndjson', 'every event, one per line'],
    ...(explanation === undefined
      ? []
      : [[explanation, 'why no order of the operations works, step by step'] as const]),
    ...(messages === undefined ? [] : [[messages, 'a diagram of the messages around the findings'] as const]),
    ['results.json', 'the verdict, as data'],
    ['plan.json', 'the settings of the run'],
    ['run.json', 'version, start time and arguments'],
    ['runner.log', "the runner's log"],
    ['latency.svg', 'the latency chart'],
    ['throughput.svg', 'the throughput chart'],
    ...(withClocks ? [['clock.svg', 'the chart of clock offsets'] as const] : []),
    ['nodes/', 'logs of the nodes'],
  ];
  const items = files.map(([name, words]) => html`<li>${link(name, name)}: ${words}</li>`);
  return section('files', 'Files of the run', html`<ul>${items}</ul>`);
}

function clientsOf({ concurrency, regularClients = concurrency }: StoredPlan): string {
  const spare = concurrency - regularClients;
  return plural(regularClients, 'client') + (spare > 0 ? ` and ${spare} spare ones` : '');
}
