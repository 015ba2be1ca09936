/** How a finding shows the messages that were cut or held while its operations were open. */
import { callText } from '../../../src/history/call-text.js';
import type { Operation } from '../../../src/history/op.js';
import { fateWords, hitCalls, messageWords, type HitCall, type HitSpan } from '../../analysis/hits.js';
import type { Anomaly } from '../../shared/findings.js';
import { plural, showTime } from '../../shared/text.js';
import type { NodeNames } from '../../store/node-names.js';
import { foldBands, spanBar } from './backdrop.js';
import { html, type Markup, type Part } from './escape.js';
import type { FoldedTime } from './folded-time.js';
import { lane } from './lanes.js';
import type { Circumstances } from './circumstances.js';
import { nodeLabel, outcomeOf } from './operations.js';
import { outcomeMark, tableOf } from './parts.js';

const MAX_ROWS = 2;
const MAX_CALLS = 5;
const MAX_HITS_OF_CALL = 4;

/** A row for the likeliest hit of each of the most telling operations of a picture. */
export function hitRows(
  anomaly: Anomaly,
  shown: readonly Operation[],
  time: FoldedTime,
  circumstances: Circumstances | undefined,
): readonly Markup[] {
  if (circumstances === undefined) return [];
  const { hits, names } = circumstances.spans;
  const likeliest = new Set(hitCalls(anomaly, shown, new Map(), hits).map((call) => call.hits[0]));
  return [...likeliest].slice(0, MAX_ROWS).map((span) => {
    const label = `at the time: ${messageWords(span.hit, names)} ${fateWords(span.hit)}`;
    return lane('cause', label, foldBands(time), spanBar('fault', span, time));
  });
}

/** The operations of a finding and the writes to its key, each beside the hits during which it was open. */
export function hitsTable(anomaly: Anomaly, proof: readonly Operation[], circumstances: Circumstances): Part {
  const { spans, byKey = new Map<never, never>() } = circumstances;
  const calls = hitCalls(anomaly, proof, byKey, spans.hits);
  if (calls.length === 0) return undefined;
  const rows = calls.slice(0, MAX_CALLS).map((call) => row(call, spans.names));
  const more = calls.length - rows.length;
  return html`<p><b>Messages that were cut or held</b> while an operation of this finding, or an earlier write to its
    key, was open. The run does not show which operation a message belonged to.
    ${more > 0 && `The timeline has ${plural(more, 'more such operation')}.`}</p>
    ${tableOf('Messages that were cut or held', ['operation', 'outcome', 'open', 'messages'], rows)}`;
}

function row({ operation, hits }: HitCall, names: NodeNames): readonly Part[] {
  const { invoke, completion } = operation;
  const node = nodeLabel(operation, names);
  const listed = hits.slice(0, MAX_HITS_OF_CALL).sort((a, b) => a.from - b.from);
  const more = hits.length - listed.length;
  return [
    html`<code>${callText({ invoke }, 80)}</code> <small>#${invoke.index}${node !== undefined && `, ${node}`}</small>`,
    outcomeMark(outcomeOf(operation)),
    html`<span class="n">${showTime(invoke.time)} – ${completion ? showTime(completion.time) : 'the end'}</span>`,
    [listed.map((span) => hitLine(span, names)), more > 0 && html`<div>and ${more} more</div>`],
  ];
}

function hitLine({ from, hit }: HitSpan, names: NodeNames): Markup {
  return html`<div><span class="n">${showTime(from)}</span> ${messageWords(hit, names)} <b>${fateWords(hit)}</b></div>`;
}
