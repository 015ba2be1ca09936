// The script of the results browser. Every page also works without it.
import { byId, connectCopyButtons, element, required } from './dom.js';

const CHOSEN_KEY = 'faultline-chosen';
const TYPING_PAUSE_MS = 200;

const filters = document.querySelector<HTMLFormElement>('#filters');
const live = document.getElementById('live');
connectCopyButtons(document);
if (document.getElementById('compare') !== null) rememberChosenRuns();
if (filters !== null) filterWhileTyping(filters);
if (filters !== null) foldFiltersOnNarrowScreens(required(filters.querySelector('details'), 'filters'));
if (live !== null) followRun(live);

/** Remembers the runs selected for comparison across the pages of the list. */
function rememberChosenRuns(): void {
  showChosen(storedChoice());
  addEventListener('pageshow', () => showChosen(storedChoice()));
  document.addEventListener('change', ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.name !== 'run') return;
    const others = storedChoice().filter((run) => run !== target.value);
    const runs = target.checked ? [...others, target.value].slice(-2) : others;
    try {
      sessionStorage.setItem(CHOSEN_KEY, JSON.stringify(runs));
    } catch {
      // Storage is disabled: the choice is shown, but not remembered.
    }
    showChosen(runs);
  });
}

function storedChoice(): readonly string[] {
  try {
    return JSON.parse(sessionStorage.getItem(CHOSEN_KEY) ?? '[]') as string[];
  } catch {
    return [];
  }
}

function showChosen(runs: readonly string[]): void {
  const form = byId('compare');
  const boxes = [...document.querySelectorAll<HTMLInputElement>('input[name=run][type=checkbox]')];
  for (const box of boxes) box.checked = runs.includes(box.value);
  for (const input of form.querySelectorAll('input')) input.remove();
  const onOtherPages = runs.filter((run) => !boxes.some((box) => box.value === run));
  form.append(...onOtherPages.map((value) => element('input', { type: 'hidden', name: 'run', value })));
  const prompt =
    ['Select two runs to compare them.', '1 run selected. Select another.'][runs.length] ?? '2 runs selected.';
  required(form.querySelector('span'), 'prompt').textContent = prompt;
  required(form.querySelector('button'), 'compare button').disabled = runs.length !== 2;
}

function foldFiltersOnNarrowScreens(choices: HTMLDetailsElement): void {
  const narrow = matchMedia('(max-width: 900px)');
  const update = (): void => {
    choices.open = !narrow.matches || [...choices.querySelectorAll('select')].some(({ value }) => value !== '');
  };
  narrow.addEventListener('change', update);
  update();
}

function filterWhileTyping(form: HTMLFormElement): void {
  const search = required(form.querySelector<HTMLInputElement>('[type=search]'), 'search field');
  let latestRequest = 0;
  let timer: number | undefined;
  const reloadList = async (): Promise<void> => {
    const request = ++latestRequest;
    const query = new URLSearchParams();
    for (const [name, value] of new FormData(form))
      if (typeof value === 'string' && value !== '') query.append(name, value);
    const url = query.size === 0 ? '/' : `/?${query.toString()}`;
    const response = await fetch(url).catch(() => undefined);
    if (response?.ok !== true) return form.submit();
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    if (request !== latestRequest) return;
    for (const id of ['summary', 'list']) byId(id).replaceChildren(...required(page.getElementById(id), id).childNodes);
    history.replaceState(null, '', url);
    showChosen(storedChoice());
  };
  const reloadAfter = (delayMs: number): void => {
    clearTimeout(timer);
    timer = window.setTimeout(() => void reloadList(), delayMs);
  };
  form.addEventListener('input', ({ target }) => reloadAfter(target === search ? TYPING_PAUSE_MS : 0));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    reloadAfter(0);
  });
  document.addEventListener('keydown', (event) => {
    const typing = event.target instanceof Element && event.target.matches('input, select, textarea');
    if (event.key !== '/' || event.ctrlKey || event.metaKey || typing) return;
    event.preventDefault();
    search.focus();
  });
}

/** Keeps the view of a run in progress up to date. The server sends it as HTML that it has escaped. */
function followRun(view: HTMLElement): void {
  let events: EventSource;
  let ended = false;
  const connect = (): void => {
    events = new EventSource(required(view.dataset['events'], 'event source'));
    events.addEventListener('state', ({ data }: MessageEvent<string>) => {
      view.innerHTML = JSON.parse(data) as string;
      connectCopyButtons(view);
    });
    events.addEventListener('end', () => {
      ended = true;
      events.close();
    });
  };
  connect();
  // Browsers allow few connections per server, so a hidden page releases its connection.
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) events.close();
    else if (!ended) connect();
  });
}
