// The bundle gives this module to d3-node in place of jsdom, which takes half a second to load. It has only what
// d3-selection needs to append SVG elements and set their attributes and text.

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

class SvgElement {
  readonly ownerDocument = SvgElement;
  readonly #tag: string;
  readonly #attributes = new Map<string, string>();
  readonly #children: SvgElement[] = [];
  textContent = '';

  constructor(tag: string) {
    this.#tag = tag;
  }

  static createElementNS(_namespace: unknown, tag: string): SvgElement {
    return new SvgElement(tag);
  }

  appendChild(child: SvgElement): SvgElement {
    this.#children.push(child);
    return child;
  }

  setAttribute(name: string, value: string | number): void {
    this.#attributes.set(name, String(value));
  }

  setAttributeNS(_namespace: unknown, name: string, value: string | number): void {
    this.setAttribute(name, value);
  }

  /** Finds only children, by their tag. */
  querySelector(tag: string): SvgElement | undefined {
    return this.#children.find((child) => child.#tag === tag);
  }

  get outerHTML(): string {
    const attributes = [...this.#attributes].map(
      ([name, text]) => ` ${name}="${escaped(text).replaceAll('"', '&quot;')}"`,
    );
    const content = escaped(this.textContent) + this.#children.map((child) => child.outerHTML).join('');
    return `<${this.#tag}${attributes.join('')}>${content}</${this.#tag}>`;
  }
}

export class JSDOM {
  readonly window = { document: { body: new SvgElement('body') } };
}
