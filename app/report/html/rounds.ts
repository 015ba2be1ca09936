import { NS_PER_MS } from '../../../src/time/clock.js';
import type { PlayedRounds } from '../../store/rounds.js';
import { unreachedText } from '../rounds.js';
import { html, type Markup } from './escape.js';
import type { Finding } from './finding.js';
import { link, mark, seconds, section, tableOf } from './parts.js';

/** A line for each round. `lead` is the finding of the headline. */
export function roundsSection(rounds: PlayedRounds, lead: Finding | undefined): Markup {
  const wrong = wrongAnswer(rounds, lead);
  const rows = rounds.list.map(({ fromMs, sequence, text }, i) => [
    html`<span id="round-${i + 1}">${i + 1}.\u00a0${sequence}</span>`,
    html`<span class="n">${seconds(fromMs * NS_PER_MS, 1)}</span>`,
    html`${text} ${wrong?.position === i && mark('invalid', `✗ Wrong answer at ${seconds(wrong.time, 1)}`)}`,
  ]);
  const table = tableOf('Rounds', ['round', 'start', 'what happened'], rows);
  return section('rounds', 'Rounds', html`<p>${rounds.summary} ${unreachedText(rounds)}</p>`, table);
}

/** Points from the top of the report to the round that preceded the wrong answer, or else to all rounds. */
export function roundsPointer(rounds: PlayedRounds, lead: Finding | undefined): Markup {
  const position = wrongAnswer(rounds, lead)?.position ?? -1;
  const round = rounds.list[position];
  if (round === undefined) return html`<p class="meta">${link('#rounds', 'Rounds')}: ${rounds.summary}</p>`;
  const name = link(`#round-${position + 1}`, `round ${position + 1} (${round.sequence})`);
  return html`<p class="meta">The wrong answer came in or after ${name}: ${round.text}</p>`;
}

/** When the wrong answer arrived, and the last round that had begun by then (-1 if none had). */
function wrongAnswer({ list }: PlayedRounds, lead: Finding | undefined) {
  const time = lead?.culprit?.completion?.time;
  if (time === undefined) return undefined;
  return { time, position: list.findLastIndex(({ fromMs }) => fromMs * NS_PER_MS <= time) };
}
