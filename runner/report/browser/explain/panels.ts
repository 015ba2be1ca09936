import { plural, showCount, showMs, showTime } from '../../../shared/text.js';
import type { DrawnOperation, DrawnOrder } from '../../explain/page-data.js';
import { shorten } from '../../../../src/history/call-text.js';
import { byId, classes, element, listen, type Content } from '../dom.js';
import { OUTCOME_WORDS, precedes, ranksOf, type View } from './view.js';

/** An event or a range of events with the punctuation around it: `#3,` or `(#3–#7)`. */
const EVENT_MENTION = /(\(?#\d+(?:–#\d+)?[,.)]?)/;
const PARTS_OF_MENTION = /^(\(?)(#\d+)(–#\d+)?(.?)$/;

/** Writes the texts around the picture and sets its controls. */
export function writeSummary(view: View): void {
  const { finding, showsAll, otherCount, realTime, data } = view;
  const { headline, claim, message, all } = finding;
  byId('view').classList.toggle('all', showsAll);
  byId('heading').textContent = headline;
  byId('claim').textContent = claim;
  for (const picture of document.querySelectorAll<HTMLElement>('[data-key]'))
    picture.hidden = picture.dataset['key'] !== String(view.keyIndex);
  byId('others').textContent = `${showsAll ? 'Hide' : 'Show'} ${plural(otherCount, 'other operation')}`;
  byId('others').hidden = otherCount === 0;
  byId('by-time').setAttribute('aria-pressed', String(realTime));
  byId('by-time').hidden = !data.timed;
  byId('walk').hidden = !all.orders.some(({ steps }) => steps.length > 0);
  byId('look-up').textContent = lookUpAdvice(view);
  byId('sentence').replaceChildren(...linkEvents(view, message));
  byId('scope').textContent = scopeOf(view);
}

function lookUpAdvice(view: View): string {
  const { blocked } = view;
  const { loss } = view.finding;
  if (loss !== undefined) {
    const logs = loss.node === '' ? "the nodes' logs" : `the log of ${shorten(loss.node, 24)}`;
    return `Read ${logs} from ${seconds(loss.time)} on, when the lost write was acknowledged.`;
  }
  if (blocked === undefined) return 'Look up these events in the history.';
  if (blocked.node === '' || !view.data.timed) return `Look up event ${view.eventName(blocked.begin)} in the history.`;
  const time = seconds(view.timeNs(blocked.begin));
  return `Read the log of ${shorten(blocked.node, 24)} at ${time} to find out why it gave this answer.`;
}

function scopeOf(view: View): string {
  const { key, model, blamed, core } = view.finding;
  const { operations, hidden, timed } = view.data;
  const span = timed ? `, from ${seconds(view.timeNs(0))} to ${seconds(view.timeNs(-1))}` : '';
  return [
    `${key === '' ? 'The history' : `Key ${shorten(key, 200)}`} is not linearizable (model: ${model}).`,
    `The picture shows ${showCount(operations.length)} of ${plural(operations.length + hidden, 'operation')}${span}.`,
    view.realTime ? '' : 'Events are in order, not to scale.',
    blamed || core.length === 1
      ? ''
      : 'The results in the proof contradict each other; any of them may be the wrong one.',
  ].join(' ');
}

/** Turns `#3` and `#3–#7` into links to their operations. */
function linkEvents(view: View, text: string): readonly Content[] {
  const ids = new Map(view.data.operations.flatMap((op) => ranksOf(op).map((rank) => [view.eventName(rank), op.id])));
  return text.split(EVENT_MENTION).map((part) => {
    const [, before = '', first = '', last = '', after = ''] = PARTS_OF_MENTION.exec(part) ?? [];
    const id = ids.get(first);
    // The span keeps punctuation on the same line as the link.
    return id === undefined ? part : element('span', {}, before, operationLink(view, id, first + last), after);
  });
}

/** Writes the panel that steps through an order, keeps the focus in it, and announces the step to screen readers. */
export function writeSteps(view: View): void {
  const focused = byId('steps').querySelector(':focus')?.id;
  fillSteps(view);
  if (focused !== undefined)
    (document.getElementById(focused) ?? byId('steps').querySelector('select'))?.focus({ preventScroll: true });
  const step = view.order?.steps[view.stepCount - 1];
  byId('announcement').textContent =
    view.step === undefined || step === undefined
      ? ''
      : `Step ${view.stepCount}: ${callOf(view, step.operation)}, state ${shorten(step.state, 80)}`;
}

function fillSteps(view: View): void {
  const { order, stepCount } = view;
  const panel = byId('steps');
  const scrollTop = panel.querySelector('ol')?.scrollTop ?? 0;
  panel.replaceChildren(view.data.orders.length === 0 ? '' : orderMenu(view));
  if (order === undefined) return panel.append(...coreList(view));
  const when = element('span', { class: 'note' }, stepCount === 0 ? 'before step 1' : `state after step ${stepCount}`);
  const state = element('div', { class: 'now' }, when, code(order.steps[stepCount - 1]?.state ?? '–', 80));
  const items = order.steps.map((step, i) => stepItem(view, step, i + 1));
  const list = element('ol', { class: 'steps' }, ...items);
  panel.append(orderNote(view, order), stepControls(view, order.steps.length), state, list);
  if (stepCount === order.steps.length) panel.append(conclusion(view, order));
  list.scrollTop = scrollTop;
  const current = items[stepCount - 1];
  if (current === undefined) return;
  const top = current.offsetTop - list.offsetTop;
  if (top < list.scrollTop || top + current.offsetHeight > list.scrollTop + list.clientHeight)
    list.scrollTop = top - list.clientHeight / 2;
}

function orderMenu(view: View): HTMLElement {
  const leftOut = view.data.orders.filter(({ without }) => without >= 0).map(({ without }) => view.operation(without));
  const option = (value: number, text: string): HTMLElement =>
    element('option', { value, selected: value === view.order?.without }, text);
  const fallback = leftOut.length < view.data.orders.length ? 'of the proof' : 'none includes them all';
  const longest = option(-1, view.data.reached ? 'the longest possible' : fallback);
  const others = leftOut.map(({ id, call, begin }) =>
    option(id, `without ${shorten(call, 24)} ${view.eventName(begin)}`),
  );
  const menu = element('select', { id: 'order' }, longest, ...others);
  menu.addEventListener('change', () => view.actions.select(Number(menu.value)));
  return element('label', { class: 'orders' }, 'Order ', menu);
}

function coreList(view: View): readonly Content[] {
  const { core, minimal } = view.finding;
  const items = core.map((id) => {
    const op = view.operations.get(id);
    const where = op ? element('span', { class: 'note' }, ` ${view.interval(op)}, process ${op.process}`) : '';
    return element('li', {}, Object.assign(operationLink(view, id), { id: `proof-${id}` }), where);
  });
  // A finding about a counter lists only some of many additions.
  const together = `These ${core.length} operations are ${minimal ? 'impossible together' : 'involved'}:`;
  return [
    element('p', {}, core.length === 1 ? 'This operation is impossible by itself:' : together),
    element('ul', { class: 'culprits' }, ...items),
  ];
}

function orderNote(view: View, { without, steps }: DrawnOrder): HTMLElement {
  if (without >= 0)
    return note('Without ', code(callOf(view, without), 60), ' the rest of the proof is possible, in this order:');
  if (view.data.reached === undefined) return note('These steps cover only the operations of the proof.');
  const { completions, of } = view.data.reached;
  const partly = steps.length < completions ? ' These are the last steps.' : '';
  return note(`${showCount(completions)} of ${plural(of, 'completed operation')} can be put in order.${partly}`);
}

function stepControls({ stepCount, actions }: View, total: number): HTMLElement {
  const button = (sign: string, name: string, step: number): HTMLElement => {
    const labels = { title: `${name} step`, 'aria-label': `${name} step`, 'aria-disabled': String(step === stepCount) };
    const click = (): void => actions.goToStep(step);
    return listen(element('button', { type: 'button', id: `go-${name}`, ...labels }, sign), { click });
  };
  const back = [button('«', 'first', 0), button('‹', 'previous', Math.max(0, stepCount - 1))];
  const forward = [button('›', 'next', Math.min(total, stepCount + 1)), button('»', 'last', total)];
  const position = element('output', {}, `step ${stepCount} of ${total}`);
  return element('div', { class: 'controls' }, ...back, position, ...forward);
}

function stepItem(view: View, { operation: id, state }: DrawnOrder['steps'][number], number: number): HTMLElement {
  const button = element('button', { type: 'button', id: `step-${number}`, class: view.isCore(id) && 'core' });
  button.append(element('i', {}, `${number}`));
  button.append(code(view.operation(id).call, 26), element('span', { class: 'arrow' }, '→'), code(state, 18));
  listen(button, {
    click: () => view.actions.goToStep(number),
    pointerenter: () => view.actions.hover(id, false),
    pointerleave: () => view.actions.hover(-1),
  });
  if (number === view.stepCount) return element('li', { class: 'current', 'aria-current': 'step' }, button);
  return element('li', { class: number > view.stepCount && 'later' }, button);
}

function conclusion(view: View, { without }: DrawnOrder): HTMLElement {
  if (without >= 0) {
    const link = operationLink(view, without);
    return element('div', { class: 'end good' }, 'Without ', link, ' the contradiction disappears.');
  }
  const { deadEnd, data, finding } = view;
  const box = element('div', { class: 'end bad' });
  const states = data.reached?.states ?? [];
  if (states.length > 0) {
    const several = 'Possible states here: ';
    box.append(states.length === 1 ? 'The only state possible here: ' : several, ...codeList(states, 40), '. ');
  }
  if (deadEnd !== undefined) {
    box.append(
      'No order can take ',
      operationLink(view, deadEnd.id),
      ` before it ends at ${view.eventName(data.cut)}.`,
    );
    if (!finding.blamed && finding.core.length > 1) box.append(' The wrong result may also be another one.');
  } else box.append(data.cut < 0 ? 'No order goes further.' : `No order goes on past ${view.eventName(data.cut)}.`);
  return box;
}

/** Writes the panel about the hovered or selected operation. */
export function writeFacts(view: View): void {
  const panel = byId('facts');
  panel.className = view.hovered ? 'pointing' : '';
  const op = view.hovered ?? view.selected;
  if (op === undefined) return panel.replaceChildren();
  const facts = definitions({
    process: [`${op.process}${op.node === '' ? '' : ` at node ${op.node}`}`],
    interval: [view.interval(op) + (view.data.timed ? `, ${timesOf(view, op)}` : '')],
    outcome: [OUTCOME_WORDS[op.outcome]],
  });
  const others = view.data.operations.filter((other) => other !== op);
  const relations = definitions({
    '◂ before it': someCalls(others.filter((other) => precedes(other, op)).reverse()),
    '▸ after it': someCalls(others.filter((other) => precedes(op, other))),
    concurrent: someCalls(others.filter((other) => !precedes(other, op) && !precedes(op, other))),
  });
  const close = element('button', { type: 'button', hidden: view.hovered !== undefined }, 'Close');
  panel.replaceChildren(
    listen(close, { click: () => view.actions.select(-1) }),
    element('h2', {}, code(op.call, 200)),
    element('div', { class: 'columns' }, facts, relations),
    op === view.blocked ? element('p', { class: 'excluded' }, 'No order explains its result.') : '',
    view.isCore(op.id) ? element('p', { class: 'excluded' }, ...roleInCore(view, op)) : '',
  );
}

function definitions(terms: Readonly<Record<string, readonly Content[]>>): HTMLElement {
  const rows = Object.entries(terms).flatMap(([term, text]) => [element('dt', {}, term), element('dd', {}, ...text)]);
  return element('dl', {}, ...rows);
}

function timesOf(view: View, { begin, end }: DrawnOperation): string {
  if (end < 0) return `from ${seconds(view.timeNs(begin))}`;
  const from = view.timeNs(begin);
  const to = view.timeNs(end);
  return `${seconds(from)} – ${seconds(to)} (${showMs((to - from) / 1e6)})`;
}

function someCalls(operations: readonly DrawnOperation[]): readonly Content[] {
  const calls = operations.map(({ call }) => call);
  return calls.length === 0 ? ['none of those shown'] : codeList(calls, 20, 4);
}

function roleInCore(view: View, op: DrawnOperation): readonly Content[] {
  const { orders, operations } = view.finding.all;
  const steps = orders.find(({ without }) => without === op.id)?.steps ?? [];
  const calls = steps.flatMap(({ operation }) => operations.find(({ id }) => id === operation)?.call ?? []);
  if (calls.length > 0)
    return ['Without this operation the others are possible in this order: ', ...codeList(calls, 24, 12), '.'];
  if (view.finding.core.length === 1) return ['It is impossible by itself.'];
  if (view.finding.minimal) return ['It contradicts the rest of the proof.'];
  return ['It is part of the proof, which may also hold without it.'];
}

function operationLink(view: View, id: number, text = callOf(view, id)): HTMLElement {
  const op = view.operations.get(id);
  const title = op && `${op.call} ${view.interval(op)}`;
  const link = element(
    'button',
    { type: 'button', class: classes('op-link', { blocked: id === view.finding.blocked }), title },
    text,
  );
  return listen(link, {
    click: () => view.actions.select(id),
    pointerenter: () => view.actions.hover(id),
    pointerleave: () => view.actions.hover(-1),
  });
}

function callOf(view: View, id: number): string {
  return shorten(view.operations.get(id)?.call ?? `#${id}`, 60);
}

function note(...content: readonly Content[]): HTMLElement {
  return element('p', { class: 'note' }, ...content);
}

function code(text: string, maxChars: number): HTMLElement {
  return element('code', { title: text.length > maxChars && text }, shorten(text, maxChars));
}

/** `a, b, c and 2 more`. */
function codeList(texts: readonly string[], maxChars: number, maxItems = Infinity): readonly Content[] {
  const listed = texts.slice(0, maxItems).flatMap((text) => [', ', code(text, maxChars)]);
  return [...listed.slice(1), texts.length > maxItems ? ` and ${texts.length - maxItems} more` : ''];
}

function seconds(ns: number): string {
  return showTime(ns, 4).replace(' ', '\u00a0');
}
