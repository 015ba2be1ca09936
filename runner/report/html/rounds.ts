import type { History } from '../../../src/history/history.js';
import { phaseStart } from '../../../src/history/notes.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { Incident } from '../../analysis/incident.js';
import type { FaultSpan } from '../../analysis/spans.js';
import { showTime } from '../../shared/text.js';
import type { PlayedRounds } from '../../store/rounds.js';
import type { Abridgement } from '../long/abridgement.js';
import { fewerRowsNote } from '../long/omissions.js';
import { untestedText } from '../rounds.js';
import { html, type Markup } from './escape.js';
import type { ReportFinding } from './finding.js';
import { folded, link, mark, section, tableOf } from './parts.js';
import type { Circumstances } from './circumstances.js';
import { raceFigure, racesIn, type Flag } from './race.js';

/** This many rounds get a picture. The round of the headline's finding always does. */
const MAX_FIGURES = 30;

/** The event that shows when a run went wrong. */
interface Symptom {
  readonly what:
    | 'abandoned write'
    | 'lost write'
    | 'wrong answer'
    | 'violation'
    | 'second claim'
    | 'failure'
    | 'last success';
  readonly time: number;
}

const SYMPTOMS = { answer: 'violation', claim: 'second claim', failure: 'failure' } as const;

/** The lost write or wrong answer of the headline's finding or, if the system never recovered, its last success. */
export function symptomOf(
  lead: ReportFinding | undefined,
  incident: Incident | undefined,
  history: History,
): Symptom | undefined {
  if (lead === undefined) return undefined;
  if (lead.abandonment?.isOnlyFault === true)
    return { what: 'abandoned write', time: lead.abandonment.suspect.invoke.time };
  if (lead.lost?.completion !== undefined) return { what: 'lost write', time: lead.lost.completion.time };
  if (lead.culprit?.completion !== undefined) return { what: 'wrong answer', time: lead.culprit.completion.time };
  if (incident !== undefined) return { what: SYMPTOMS[incident.sign], time: incident.at.time };
  const { events, outcome } = history.table;
  const success = events.findLast((event) => event % 2 === 1 && outcome[event >> 1] === OUTCOME.ok);
  const last = success === undefined ? undefined : history.table.operation(success >> 1).completion;
  const heal = phaseStart(history.notes, 'heal');
  return last !== undefined && last.index < (heal?.index ?? 0) ? { what: 'last success', time: last.time } : undefined;
}

/** A line for each round. They are folded unless one of them led to a symptom. */
export function roundsSection(
  rounds: PlayedRounds,
  symptom: Symptom | undefined,
  circumstances: Circumstances,
  abridgement?: Abridgement,
): Markup {
  const flag = symptom && flagOf(symptom).mark;
  const shown = shownRounds(rounds, abridgement);
  const isShown = ([first]: readonly FaultSpan[]): boolean =>
    abridgement === undefined || shown.some(({ from, to }) => from <= (first?.to ?? 0) && (first?.to ?? 0) < to);
  const races = racesIn(circumstances.spans.faults).filter(isShown).slice(0, MAX_FIGURES);
  const figures = new Map(races.map((scenes) => [positionOf(rounds, { time: scenes[0]?.to ?? 0 }), scenes]));
  const figure = (i: number): Markup | undefined => {
    const scenes = figures.get(i);
    return scenes && folded('Scene by scene', raceFigure(scenes, circumstances, []));
  };
  const flagged = symptom && positionOf(rounds, symptom);
  const rows = shown.map(({ from, sequence, text, position: i }) => [
    html`<span class="n" id="round-${i + 1}">${i + 1}.\u00a0${sequence}</span>`,
    html`<span class="n">${showTime(from, 1)}</span>`,
    html`${text} ${i === flagged && flag}${figure(i)}`,
  ]);
  const table = tableOf('Rounds', ['round', 'start', 'what happened'], rows);
  const fewer = fewerRowsNote(rows.length, rounds.list.length, 'round');
  const summary = html`<p>${rounds.summary} ${untestedText(rounds, true)}</p>`;
  const list = symptom === undefined ? folded('What happened in each round', [fewer, table]) : [fewer, table];
  return section('rounds', 'Rounds', summary, list);
}

/** The rounds that get a row. Each lasts until the next one begins. */
function shownRounds({ list }: PlayedRounds, abridgement: Abridgement | undefined) {
  const all = list.map((round, position) => ({
    ...round,
    position,
    from: round.fromMs * NS_PER_MS,
    to: (list[position + 1]?.fromMs ?? Infinity) * NS_PER_MS,
  }));
  return abridgement?.rows(all, (round) => round) ?? all;
}

/** The same for an application. There, a round is something else: a few calls of one test. */
export function scheduleSection(rounds: PlayedRounds, abridgement?: Abridgement): Markup {
  const shown = shownRounds(rounds, abridgement);
  const rows = shown.map(({ from, text }) => [html`<span class="n">${showTime(from, 1)}</span>`, text]);
  const untested = untestedText(rounds);
  const left = untested !== undefined && html`<p>${untested}</p>`;
  const table = rows.length > 0 && tableOf('Schedule', ['start', 'what happened'], rows);
  return section(
    'rounds',
    'Schedule of the faults',
    fewerRowsNote(rows.length, rounds.list.length, 'step'),
    table || html`<p>The load ended before the first fault.</p>`,
    left,
  );
}

/**
 * Points from the top of the report to the round that preceded the symptom, or else to all rounds. A steered election
 * is shown in full only if the finding is about elections, or in a run without rounds, such as a shrunk one. Otherwise
 * its name and scenes would suggest the bug that it was made to find.
 */
export function roundsPointer(
  rounds: PlayedRounds | undefined,
  symptom: Symptom | undefined,
  circumstances: Circumstances,
): Markup | undefined {
  if (symptom === undefined) return rounds && html`<p class="meta">${link('#rounds', 'Rounds')}: ${rounds.summary}</p>`;
  const came = `The ${symptom.what} ${symptom.what === 'lost write' ? 'was acknowledged' : 'came'}`;
  const scenes = racesIn(circumstances.spans.faults).findLast(([first]) => (first?.from ?? 0) <= symptom.time) ?? [];
  const [first] = scenes;
  const figure = first && raceFigure(scenes, circumstances, [flagOf(symptom)]);
  if (rounds === undefined)
    return first && html`<p class="meta">${came} in or after the steered election ${first.note.kind}:</p>${figure}`;
  const position = positionOf(rounds, symptom);
  const round = rounds.list[position];
  if (round === undefined) return html`<p class="meta">${came} before the first round of faults.</p>`;
  const name = link(`#round-${position + 1}`, `round ${position + 1}`);
  if (first === undefined || positionOf(rounds, { time: first.to }) !== position)
    return html`<p class="meta">${came} in or after ${name}: ${round.text}</p>`;
  return html`<p class="meta">${came} in or after ${name}, a steered election.</p>
    ${symptom.what === 'second claim' ? figure : folded('Scene by scene', figure)}`;
}

function flagOf({ what, time }: Symptom): Flag {
  return { time, mark: mark('invalid', `✗ ${what} at ${showTime(time, 1)}`) };
}

/** The last round that had begun by then, or -1. */
function positionOf({ list }: PlayedRounds, { time }: Pick<Symptom, 'time'>): number {
  return list.findLastIndex(({ fromMs }) => fromMs * NS_PER_MS <= time);
}
