/** Says in a few words what an HTML page shows. */
import { Parser } from 'htmlparser2';

const MARKUP = /^\s*(<!--.*?-->\s*)*<(!doctype html|html|head|body|form|div|main|h1|p|ul|table|turbo-stream)[\s>]/is;
/** Menus are the same on every page. */
const UNSEEN = new Set(['script', 'style', 'template', 'noscript', 'svg', 'select', 'nav', 'footer']);
const INLINE = new Set(['a', 'b', 'i', 'em', 'strong', 'code', 'span']);
/** The classes and ids with which Django, Rails, Bootstrap and the like mark the error of a form. */
const ERROR = /^(?!has|no|field_with)(\w+[-_]+)?errors?([-_]?(list|note|message|explanation|text)s?)?$/i;
const OTHER_ERRORS = ['invalid-feedback', 'alert-danger', 'conflict'];

/** The parts of a page that a user sees. */
interface Page {
  title: string;
  error: string;
  text: string;
}

type Part = keyof Page | 'unseen';

export function isPage(value: unknown): value is string {
  return typeof value === 'string' && MARKUP.test(value);
}

/** Such as `page "Sign up": The name is taken.` An error page that marks no error is shown with its text. */
export function summaryOfPage(html: string, isErrorPage: boolean): string {
  const { title, error, text } = partsOf(html);
  return inWords(title, error === '' && (isErrorPage || title === '') ? text : error);
}

/** Only the title, which takes far less time. */
export function titleOfPage(html: string): string {
  const end = html.search(/<\/title>/i);
  return summaryOfPage(end < 0 ? html : html.slice(0, end), false);
}

/** The title and all the text. */
export function textOfPage(html: string): string {
  const { title, text } = partsOf(html);
  return inWords(title, text);
}

function inWords(title: string, text: string): string {
  const page = title === '' ? 'page' : `page "${title}"`;
  return text === '' ? page : `${page}: ${text}`;
}

function partsOf(html: string): Page {
  const page: Page = { title: '', error: '', text: '' };
  const open: Part[] = [];
  const add = (text: string): void => {
    const part = open.at(-1) ?? 'text';
    if (part !== 'unseen') page[part] += text;
    if (part === 'error') page.text += text;
  };
  const separate = (tag: string): void => add(INLINE.has(tag) ? '' : ' ');
  new Parser({
    onopentag: (tag, attributes) => {
      open.push(partOf(tag, attributes, open.at(-1) ?? 'text'));
      separate(tag);
    },
    ontext: add,
    onclosetag: (tag) => {
      separate(tag);
      open.pop();
    },
  }).end(html);
  const tidy = (text: string): string => text.replace(/\s+/g, ' ').trim();
  return { title: tidy(page.title), error: tidy(page.error), text: tidy(page.text) };
}

function partOf(tag: string, attributes: Readonly<Record<string, string>>, outer: Part): Part {
  const { class: classes = '', id = '', role, style = '' } = attributes;
  if (outer === 'unseen' || UNSEEN.has(tag) || 'hidden' in attributes || /display:\s*none/.test(style)) return 'unseen';
  if (tag === 'title') return 'title';
  if (['html', 'body', 'form', 'label'].includes(tag)) return outer;
  const isMarked = [id, ...classes.split(/\s+/)].some((name) => ERROR.test(name) || OTHER_ERRORS.includes(name));
  return isMarked || role === 'alert' ? 'error' : outer;
}
