/** Attribute values by name. `true` sets an empty attribute; `false` and `undefined` set none. */
type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

/** Content of an element. Strings always become text, never markup. */
export type Content = Node | string;

/** The element with this id. Throws if there is none: then the page and its script do not belong together. */
export function byId(id: string): HTMLElement {
  return required(document.getElementById(id), `#${id}`);
}

/** A value that the page is known to provide. Throws if it is missing. */
export function required<T>(value: T | null | undefined, name: string): T {
  if (value === null || value === undefined) throw new Error(`the page has no ${name}`);
  return value;
}

/** Creates an HTML element. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes,
  ...content: readonly Content[]
): HTMLElementTagNameMap[Tag] {
  return fill(document.createElement(tag), attributes, content);
}

/** Creates an SVG element as the last child of `parent`. */
export function shape(parent: Element, tag: keyof SVGElementTagNameMap, attributes: Attributes, text = ''): SVGElement {
  return parent.appendChild(fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, [text]));
}

function fill<E extends Element>(target: E, attributes: Attributes, content: readonly Content[]): E {
  for (const [name, value] of Object.entries(attributes))
    if (value !== undefined && value !== false) target.setAttribute(name, value === true ? '' : String(value));
  target.append(...content.filter((part) => part !== ''));
  return target;
}

/** A class attribute: `always`, and the names whose condition holds. */
export function classes(always: string, conditions: Readonly<Record<string, boolean>>): string {
  return [always, ...Object.keys(conditions).filter((name) => conditions[name])].join(' ');
}

/** Adds event listeners to an element and returns it. */
export function listen<E extends Element>(target: E, listeners: { [_ in keyof HTMLElementEventMap]?: () => void }): E {
  for (const [type, listener] of Object.entries(listeners)) target.addEventListener(type, listener);
  return target;
}

/** Shows the copy buttons within `root`. Each copies the code beside it. */
export function connectCopyButtons(root: ParentNode): void {
  if (navigator.clipboard === undefined) return;
  for (const button of root.querySelectorAll<HTMLButtonElement>('button.copy')) {
    button.hidden = false;
    button.addEventListener('click', () => {
      navigator.clipboard.writeText(button.parentElement?.querySelector('code')?.textContent ?? '').then(
        () => (button.textContent = 'Copied'),
        () => (button.textContent = 'Select it and press Ctrl+C'),
      );
    });
  }
}
