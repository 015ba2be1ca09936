// The script of messages.html. It shows one finding at a time: the one that the address names, or else the first.
import { Diagram } from './messages/diagram.js';

const findings = [...document.querySelectorAll<HTMLElement>('main > section')].map((section) => ({
  section,
  diagram: new Diagram(section),
}));
let current: HTMLElement | undefined;

addEventListener('hashchange', followAddress);
// While loading, the browser follows the address too, and drops the focus if the target is in a hidden view.
addEventListener('load', followAddress);
document.addEventListener('click', (event) => {
  // A link to the current address causes no hashchange.
  if (!(event.target instanceof HTMLAnchorElement) || event.target.href !== location.href) return;
  event.preventDefault();
  followAddress();
});
followAddress();

function followAddress(): void {
  const target = document.getElementById(location.hash.slice(1));
  const finding = findings.find(({ section }) => section.contains(target)) ?? findings[0];
  if (finding === undefined) return;
  const { section, diagram } = finding;
  if (section !== current) {
    current = section;
    for (const other of findings) other.section.hidden = other !== finding;
    document.title = section.dataset['title'] ?? document.title;
    diagram.showSelection();
  }
  if (target instanceof SVGElement) {
    diagram.goTo(target);
    section.scrollIntoView();
  } else target?.scrollIntoView();
}
