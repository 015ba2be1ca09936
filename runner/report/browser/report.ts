import { Charts } from './viewer/charts.js';
import { connectControls, tellState } from './viewer/controls.js';
import { EventList } from './viewer/event-list.js';
import { loadRun } from './viewer/load.js';
import { offerOtherStretch } from './viewer/other-stretch.js';
import { goTo, keepAddress } from './viewer/place.js';
import { followPointer } from './viewer/pointer.js';
import { View } from './viewer/view.js';
import { byId } from './dom.js';

/** Starts the interactive charts. The rest of the page works without this script. */
async function start(): Promise<void> {
  const view = new View(await loadRun(byId('data').textContent));
  const charts = new Charts(view);
  const events = new EventList(view);
  connectControls(view);
  followPointer(view, charts);
  offerOtherStretch(view);
  view.onChange(() => {
    charts.draw();
    events.update();
    tellState(view);
  });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => charts.recolor());
  for (const event of ['beforeprint', 'afterprint']) {
    window.addEventListener(event, () => {
      document.documentElement.classList.toggle('on-paper', event === 'beforeprint');
      charts.recolor();
    });
  }
  new ResizeObserver(() => view.changed()).observe(byId('stage'));
  view.showOpening();
  goTo(view, location.hash);
  window.addEventListener('hashchange', () => {
    goTo(view, location.hash);
  });
  keepAddress(view);
  view.changed();
  document.documentElement.dataset['ready'] = 'true';
}

/** Copies the command that repeats the run. It is also shown and selected, as a page may be denied the clipboard. */
async function copyCommand(): Promise<void> {
  const command = byId('command');
  command.hidden = false;
  getSelection()?.selectAllChildren(command);
  try {
    await navigator.clipboard.writeText(command.textContent);
    byId('copied').textContent = 'Copied:';
  } catch {
    byId('copied').textContent = 'Press Ctrl+C or ⌘C to copy:';
  }
}

// The page of a single stretch has no such button.
const copyButton = document.getElementById('copy-command');
copyButton?.removeAttribute('hidden');
copyButton?.addEventListener('click', () => void copyCommand());

start().catch((error: unknown) => {
  const place = document.getElementById('matched');
  if (place !== null)
    place.textContent =
      `The charts cannot be drawn: ${error instanceof Error ? error.message : String(error)}. ` +
      'Use a browser from 2023 or later.';
  throw error;
});
