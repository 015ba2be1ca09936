/** How the page of a long run says what it leaves out, and where that is. */
import { NS_PER_S } from '../../../src/time/clock.js';
import { runnableCommand } from '../../shared/invocation.js';
import { andList, plural, showCount, showTime } from '../../shared/text.js';
import { MOST_SECONDS, showClock } from '../charts/clock-time.js';
import type { Stretch } from '../charts/shares.js';
import { html, type Markup } from '../html/escape.js';
import { link, listItems } from '../html/parts.js';
import type { Abridgement } from './abridgement.js';
import type { Moment } from './moments.js';
import type { Selection } from './selection.js';

/** This many stretches get a link. "Next finding" leads to the others. */
const MOST_LINKS = 6;

interface Counts {
  /** The operations of the whole run. */
  readonly operations: number;
  /** The findings that the page has no room for. */
  readonly lackedFindings: number;
}

/** The paragraphs above the timeline. `moments` has the most important first. */
export function omissionsNote(selection: Selection, moments: readonly Moment[], counts: Counts): Markup {
  const { operations, stretches, perKey } = selection;
  const ofMoments = moments.flatMap(({ time }) => stretches.find((stretch) => contains(stretch, time)) ?? []);
  const linked = [...new Set(ofMoments)].slice(0, MOST_LINKS).sort((a, b) => a.from - b.from);
  const more = stretches.length - linked.length;
  const items = [
    ...linked.map((stretch) => stretchItem(stretch, moments)),
    ...(more > 0 ? [`${plural(more, 'more stretch', 'more stretches')} around findings`] : []),
  ];
  const serve = html`<code>${runnableCommand('faultline serve')}</code>`;
  return html`<div id="omissions">
    <p>This run is too large for one page, so the charts summarize it, and crowded rows show the share of the time that
      they cover. The page holds ${showCount(operations.length)} of the ${plural(counts.operations, 'operation')}:
      ${keysWords(perKey)}all that began in these stretches, with the faults and the logs of that time.</p>
    <ul>${listItems(items)}</ul>${moreNote(counts.lackedFindings, 'finding')}
    <p>The rest is in ${link('history.ndjson', 'history.ndjson')}. To load any other stretch into this timeline, open
      the run with ${serve} and zoom in.</p></div>`;
}

function keysWords(perKey: number): string {
  if (perKey === 0) return '';
  if (perKey === Infinity) return 'all on the keys of its findings, and ';
  return `up to ${showCount(perKey)} on each key of a finding, and `;
}

function stretchItem(stretch: Stretch, moments: readonly Moment[]): Markup {
  const reasons = new Set(moments.filter(({ time }) => contains(stretch, time)).map(({ what }) => what));
  const address = `#at=${(stretch.from / NS_PER_S).toFixed(6)}-${(stretch.to / NS_PER_S).toFixed(6)}`;
  return html`${link(address, stretchWords(stretch))}: ${andList([...reasons])}`;
}

/** "9000.0 – 9040.0 s (after 2 h 30 min)" */
export function stretchWords({ from, to }: Stretch): string {
  const decimals = to - from < NS_PER_S ? 3 : 1;
  const seconds = `${(from / NS_PER_S).toFixed(decimals)} – ${showTime(to, decimals)}`;
  return from / NS_PER_S > MOST_SECONDS ? `${seconds} (after ${showClock(from / NS_PER_S)})` : seconds;
}

function contains({ from, to }: Stretch, time: number): boolean {
  return from <= time && time <= to;
}

/** Goes with a table that has only the rows near the stretches of the timeline. */
export function fewerRowsNote(shown: number, total: number, noun: string, file = 'results.json'): Markup | false {
  return (
    shown < total &&
    html`<p class="note">These are ${showCount(shown)} of ${plural(total, noun)}, from the stretches that the timeline
      shows in full. The others are in ${link(file, file)}.</p>`
  );
}

/** Goes below a list whose end is cut off. */
export function moreNote(count: number, noun: string): Markup | false {
  const where = link('results.json', 'results.json');
  return (
    count > 0 && html`<p class="note">${plural(count, `more ${noun}`)} ${count === 1 ? 'is' : 'are'} in ${where}.</p>`
  );
}

/** A list with as many of the items as there is room for. */
export function listOf(items: readonly string[], noun: string, abridgement: Abridgement | undefined): Markup {
  const shown = items.slice(0, abridgement?.room.rows);
  return html`<ul>${listItems(shown)}</ul>${moreNote(items.length - shown.length, noun)}`;
}
