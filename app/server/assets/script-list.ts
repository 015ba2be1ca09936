/**
 * The list of runs: it follows the filters as they are typed, and remembers the runs that were ticked, on whatever page
 * they stand.
 */
export const SCRIPT_LIST = String.raw`
const filters = document.getElementById('filters');
const compare = document.getElementById('compare');
const CHOSEN = 'faultline-chosen';

const chosen = () => {
  try { return JSON.parse(sessionStorage.getItem(CHOSEN)) || []; } catch { return []; }
};
const choose = (runs) => {
  try { sessionStorage.setItem(CHOSEN, JSON.stringify(runs)); } catch { /* Then they last as long as the page. */ }
  showChosen(runs);
};
const boxes = () => [...document.querySelectorAll('input[name=run][type=checkbox]')];
const showChosen = (runs) => {
  const here = boxes();
  for (const box of here) box.checked = runs.includes(box.value);
  for (const old of compare.querySelectorAll('input')) old.remove();
  // Those on other pages go along unseen.
  for (const run of runs.filter((run) => !here.some((box) => box.value === run))) {
    const input = document.createElement('input');
    Object.assign(input, { type: 'hidden', name: 'run', value: run });
    compare.append(input);
  }
  compare.querySelector('button').disabled = runs.length !== 2;
  compare.querySelector('span').textContent = runs.length === 0 ? 'Tick two runs to see them side by side.' : runs.length === 1 ? '1 run chosen: ' + runs[0] + '. Tick another.' : '2 runs chosen: ' + runs.join(' and ') + '.';
};

if (compare) {
  showChosen(chosen());
  addEventListener('pageshow', () => showChosen(chosen()));
  document.addEventListener('change', ({ target }) => {
    if (target.name !== 'run') return;
    const others = chosen().filter((run) => run !== target.value);
    choose(target.checked ? [...others, target.value].slice(-2) : others);
  });
}

if (filters) {
  let asked = 0;
  let waiting;
  const follow = async () => {
    const number = ++asked;
    const parameters = new URLSearchParams([...new FormData(filters)].filter(([, value]) => value !== ''));
    const url = parameters.size === 0 ? '/' : '/?' + parameters;
    const answer = await fetch(url).catch(() => undefined);
    if (!answer || !answer.ok) return filters.submit();
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    if (number !== asked) return;
    document.getElementById('list').replaceWith(page.getElementById('list'));
    history.replaceState(null, '', url);
    showChosen(chosen());
  };
  filters.addEventListener('input', ({ target }) => {
    clearTimeout(waiting);
    waiting = setTimeout(follow, target.type === 'search' ? 200 : 0);
  });
  filters.addEventListener('submit', (event) => {
    event.preventDefault();
    clearTimeout(waiting);
    follow();
  });
  document.addEventListener('keydown', (event) => {
    if (event.key !== '/' || event.ctrlKey || event.metaKey || /^(INPUT|SELECT|TEXTAREA)$/.test(event.target.tagName)) return;
    event.preventDefault();
    filters.elements.q.focus();
  });
}
`;
