/** HTML that is safe to insert into a page. Untrusted text enters only through `html`, which escapes it. */
export class Markup {
  readonly text: string;

  /** Does not escape `text`. Use it only for constants and already escaped HTML. */
  constructor(text: string) {
    this.text = text;
  }
}

/** What a template can interpolate. `undefined` and `false` add nothing, so `condition && html` works. */
export type Part = string | number | Markup | readonly Part[] | undefined | false;

/** A line break with its indentation after a tag, before a tag, or between two placeholders. */
const BREAK_TO_DROP = /(?<=>)\n *|\n *(?=<)|^\n *$/g;
/** Control characters except line breaks and tabs, and format characters. */
const INVISIBLE = /[^\P{Cc}\n\t]|\p{Cf}/gu;
const UNSAFE_IN_SCRIPT = /[<>&\u2028\u2029]/g;

const unwrapped = new WeakMap<TemplateStringsArray, readonly string[]>();

/**
 * Template tag that escapes everything interpolated except Markup, and joins lists. Templates can be wrapped as in JSX:
 * a line break and its indentation disappear next to a tag or between two placeholders, and are one space elsewhere.
 */
export function html(template: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  let literals = unwrapped.get(template);
  if (literals === undefined) {
    literals = template.map((literal) => literal.replace(BREAK_TO_DROP, '').replace(/\n */g, ' '));
    unwrapped.set(template, literals);
  }
  return new Markup(literals.map((literal, i) => literal + partText(parts[i])).join(''));
}

/**
 * Escapes element text and quoted attributes. Control and format characters, which can hide or reorder text, become
 * visible escape codes.
 */
export function escapeHtml(text: string): string {
  return text
    .replace(/[&<>"'`]/g, (char) => `&#${char.charCodeAt(0)};`)
    .replace(INVISIBLE, (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`);
}

/** JSON for a `<script>` element: no character in it can end the element or begin a comment. */
export function scriptJson(value: unknown): Markup {
  return new Markup(
    JSON.stringify(value).replace(UNSAFE_IN_SCRIPT, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}

function partText(part: Part): string {
  if (part === undefined || part === false) return '';
  if (part instanceof Markup) return part.text;
  if (typeof part === 'object') return part.map(partText).join('');
  return escapeHtml(String(part));
}
