// The script of explain.html for cycles. It shows one finding, and reveals its edges one at a time. Step 0 is the whole
// picture, then comes a step for each edge, and the last one is the conclusion.
import { byId } from './dom.js';

const findings = [...document.querySelectorAll<HTMLElement>('.finding')];
const menu = document.querySelector<HTMLSelectElement>('#finding');
let position = 0;
let step = 0;

const SHORTCUTS: Readonly<Record<string, () => void>> = {
  ArrowLeft: () => goTo(position, step - 1),
  ArrowRight: () => goTo(position, step + 1),
  Home: () => goTo(position, 0),
  End: () => goTo(position, Infinity),
  n: () => goTo((position + 1) % findings.length, 0),
  p: () => goTo((position + findings.length - 1) % findings.length, 0),
};

byId('back').addEventListener('click', () => goTo(position, step - 1));
byId('forward').addEventListener('click', () => goTo(position, step + 1));
menu?.addEventListener('change', () => goTo(Number(menu.value), 0));
document.addEventListener('keydown', (event) => {
  const action = SHORTCUTS[event.key];
  if (action === undefined || event.ctrlKey || event.metaKey || event.altKey || event.target === menu) return;
  event.preventDefault();
  action();
});
addEventListener('hashchange', followAddress);
followAddress();

function followAddress(): void {
  const address = new URLSearchParams(location.hash.slice(1));
  const number = (name: string): number => Math.floor(Number(address.get(name))) || 0;
  show(findings[number('finding')] === undefined ? 0 : number('finding'), number('step'));
}

function goTo(newPosition: number, newStep: number): void {
  show(newPosition, newStep);
  const hash = `#finding=${position}&step=${step}`;
  try {
    history.replaceState(null, '', hash);
  } catch {
    location.hash = hash;
  }
}

function show(newPosition: number, newStep: number): void {
  const finding = findings[newPosition];
  if (finding === undefined) return;
  const edges = finding.querySelectorAll('p[data-edge]').length;
  const conclusion = finding.querySelector('.conclusion');
  const last = edges === 0 ? 0 : edges + Number(conclusion !== null);
  position = newPosition;
  step = Math.max(0, Math.min(last, newStep));
  for (const other of findings) other.hidden = other !== finding;
  if (menu !== null) menu.value = String(position);
  byId('heading').textContent = finding.dataset['headline'] ?? '';
  highlightStep(finding, edges, last);
  const current = step > edges ? conclusion : finding.querySelector(`p[data-edge="${step}"]`);
  showControls(current, last);
  current?.scrollIntoView({ block: 'nearest' });
}

/** Marks the current edge with its steps, and those that are still to come. The conclusion marks all edges. */
function highlightStep(finding: HTMLElement, edges: number, last: number): void {
  for (const part of finding.querySelectorAll<HTMLElement>('[data-edge], .conclusion')) {
    const number = Number(part.dataset['edge'] ?? last);
    part.classList.toggle('ahead', step > 0 && number > step);
    part.classList.toggle('now', step > 0 && (number === step || step > edges));
  }
  for (const part of finding.querySelectorAll('[data-edges]'))
    part.classList.toggle('now', part.matches(`[data-edges~="${step}"]`));
}

/** `current` has the text of the current step, and is null for the whole picture. */
function showControls(current: Element | null, last: number): void {
  byId('walk-bar').hidden = last === 0;
  byId('position').textContent = step === 0 ? 'The whole proof.' : `Step ${step} of ${last}.`;
  byId('step-text').textContent = current?.textContent ?? 'Go forward to follow it one arrow at a time.';
  byId('back').setAttribute('aria-disabled', String(step === 0));
  byId('forward').setAttribute('aria-disabled', String(step === last));
}
