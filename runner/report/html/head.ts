import { VERDICT_LOOKS, type Answer } from '../../shared/answer.js';
import { clip, plural } from '../../shared/text.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../store/schema.js';
import { adviceAfterValid, answerOf } from '../answer.js';
import type { Fact } from '../setup.js';
import { testedText } from '../tested.js';
import { troublesOf } from '../verdict.js';
import { html, type Markup } from './escape.js';
import type { ReportFinding } from './finding.js';
import { jumpButton, link } from './parts.js';
import type { PagesBeside } from './tables.js';
import { runnable, runnableCommand } from '../../shared/invocation.js';

/** For results that have no advice of their own. A violation needs none: its first button is the next step. */
const ADVICE: Readonly<Partial<Record<Answer['verdict'], string>>> = {
  stuck: 'See what the nodes logged after the last success, and which state they ended in.',
  unknown: 'See which checker could not decide and why, then run the test again.',
};

const TO_TIMELINE = link('#timeline', 'Timeline and logs');

/** The top of the report: the verdict, what happened, and what to do next. `lead` is the finding that it is about. */
export function answerBlock(
  results: StoredResults,
  plan: StoredPlan,
  lead: ReportFinding | undefined,
  pages: PagesBeside,
): Markup {
  const answer = answerOf(results);
  const { verdict, sentence, extent, cause } = answer;
  // What a valid run has not tested follows in a table.
  const advice = verdict === 'valid' ? adviceAfterValid(results) : (answer.advice ?? ADVICE[verdict]);
  const failed = results.tests?.filter((test) => test.verdict === 'invalid') ?? [];
  // The text of a failed test follows right below.
  const headline = failed.length === 1 ? `The test ${failed[0]?.name} failed.` : sentence;
  const { mark, word } = VERDICT_LOOKS[verdict];
  const badge = html`<span class="badge"><span aria-hidden="true">${mark} </span>${word}</span>`;
  const command = runnableCommand(plan.command);
  const troubles = troublesOf(results).length;
  return html`<div class="answer ${results.verdict}"><h1>${badge} ${headline}</h1>
    <p class="extent">${extent.join(' · ')}${troubles > 0 && [' · ', link('#troubles', plural(troubles, 'warning'))]}
    </p><p id="tested"><b>Tested:</b> ${testedText(plan)}.</p>
    ${cause !== undefined && html`<p id="cause"><b>Cause:</b> ${cause}</p>`}
    ${results.stuck !== undefined && html`<p id="stuck"><b>Also stuck:</b> ${results.stuck}</p>`}
    ${advice !== undefined && html`<p id="advice"><b>Next:</b> ${runnable(advice)}</p>`}
    <div class="steps" role="group" aria-label="Next steps">
      ${failed.length > 0 ? TO_TIMELINE : nextSteps(verdict, lead, pages)}
      <button type="button" id="copy-command" title="${command}" hidden>Copy command to repeat</button></div>
    <p id="copied" role="status"></p><pre id="command" hidden>${command}</pre></div>`;
}

/** What was tested, so that a report attached to a ticket can be matched to a commit. */
export function originLine({ suite }: StoredPlan, { revision, entry, started }: StoredRun): Markup | undefined {
  if (revision === undefined && entry === undefined) return undefined;
  const fact = (name: string, text?: string): Markup | false =>
    text !== undefined && html`${name} <b>${clip(text, 80)}</b> · `;
  return html`<p class="meta" id="origin">${fact('Suite', suite)}${fact('entry', entry)}${fact('revision', revision)}
    ${started.slice(0, 16).replace('T', ' ')} UTC</p>`;
}

/** The version and the settings that decide what the system promises. */
export function setupLine(facts: readonly Fact[]): Markup | false {
  const parts = facts.map(([name, text]) => html`<b>${name}:</b> ${text.replace(/\.?$/, '.')} `);
  return facts.length > 0 && html`<p class="meta" id="deployment">${parts}</p>`;
}

/** The most useful step comes first. */
function nextSteps(verdict: Answer['verdict'], lead: ReportFinding | undefined, { messages }: PagesBeside): Markup {
  const toMessages = messages !== undefined && link(messages, 'Messages');
  if (verdict === 'valid') return TO_TIMELINE;
  if (verdict === 'unknown') return html`${TO_TIMELINE}${link('#checkers', 'What was checked')}`;
  if (verdict === 'stuck') return html`${TO_TIMELINE}${link('#nodes', 'State of the nodes')}${toMessages}`;
  return html`${lead?.explanation !== undefined && link(lead.explanation, 'Why this is wrong')}
    ${(lead && jumpButton(lead)) ?? link('#findings', 'Read the finding')}${toMessages}`;
}
