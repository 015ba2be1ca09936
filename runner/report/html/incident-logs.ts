import { lastMessages } from '../../../src/log-tail.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { placeOf, type Incident, type Place } from '../../analysis/incident.js';
import type { LogLine } from '../../analysis/log-lines.js';
import { showTime } from '../../shared/text.js';
import { html, type Markup } from './escape.js';
import type { Circumstances } from './meanwhile.js';

const MESSAGES_BEFORE = 6;
const LINES_AFTER = 4;
/** Lines further from the moment than this are left to the timeline. */
const NEAR_NS = 10 * NS_PER_S;

/** This much of a quote identifies its line. The rest may have been shortened. */
const QUOTE_CHARS = 30;

const EVENTS = { answer: 'the wrong answer', claim: 'the second claim to lead', failure: 'the failure' };

/** A moment in a node's log, with what happened then. */
interface Opening extends Place {
  readonly event: string;
  readonly role?: string;
  readonly quote?: string | undefined;
}

/** The log of the node at which an incident showed, open at that time, and that of the one other node that matters. */
export function incidentLogs(incident: Incident, circumstances: Circumstances): Markup | undefined {
  const own = { ...incident.at, event: EVENTS[incident.sign] };
  const openings = [{ ...own, quote: incident.quote }, otherOpening(incident, own)];
  const logs = openings.flatMap((opening) => (opening && logFigure(opening, circumstances)) ?? []);
  return logs.length === 0 ? undefined : html`<div id="logs-then">${logs}</div>`;
}

function otherOpening({ sign, from, lost, elections }: Incident, own: Opening): Opening | undefined {
  if (sign === 'claim') return { ...from, event: 'the first claim to lead' };
  if (lost !== undefined) return { ...placeOf(lost), event: 'the acknowledgment' };
  const leader = elections.findLast(({ group }) => group === undefined)?.node;
  return leader === own.node
    ? undefined
    : { ...own, node: leader, event: `${own.event} at the other node`, role: ', the latest leader' };
}

function logFigure({ node, time, event, role, quote }: Opening, { log, spans }: Circumstances): Markup | undefined {
  const near = log.filter((line) => line.source === node && Math.abs(line.time - time) < NEAR_NS);
  if (node === undefined || near.length === 0) return undefined;
  // A long dump may come between the telling line of a crash and the exit.
  const quoted = quote === undefined ? undefined : nearestWith(quote, near, time);
  const earlier = quoted ? near.slice(0, near.indexOf(quoted)) : near.filter((line) => line.time <= time);
  const later = near.slice(earlier.length, earlier.length + LINES_AFTER);
  return html`<figure><figcaption>The log of <b>${spans.names.of(node)}</b>${role}</figcaption>
    ${lastMessages(withoutRepeats(earlier), MESSAGES_BEFORE).map(row)}
    <p class="then"><time>${showTime(quoted?.time ?? time)}</time> <b>${event}</b></p>${later.map(row)}</figure>`;
}

/** Keeps the last of equal lines, so that retries do not crowd out an election. */
function withoutRepeats(lines: readonly LogLine[]): readonly LogLine[] {
  const last = new Map(lines.map((line) => [line.text, line]));
  return lines.filter((line) => last.get(line.text) === line);
}

/** A quote may join several lines with colons. */
function nearestWith(quote: string, lines: readonly LogLine[], time: number): LogLine | undefined {
  const start = quote.replace(/^…/, '').slice(0, QUOTE_CHARS);
  const matches = lines.filter(({ text }) => text.includes(start) || quote.startsWith(`${text.trim()}: `));
  return matches.findLast((line) => line.time <= time) ?? matches[0];
}

function row({ time, text }: LogLine): Markup {
  return html`<p><time>${showTime(time)}</time> <code>${text}</code></p>`;
}
