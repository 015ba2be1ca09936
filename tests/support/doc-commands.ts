import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');

/** The pages of the manual, as paths from the root. */
export const PAGES = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`);

/** The commands of these guides need servers or hosts, so only their options are checked. */
const NEED_HOSTS = ['compose', 'running-system'].map((name) => `docs/guide/${name}.md`);

/** The guides whose commands are run. */
export const RUN_GUIDES = PAGES.filter((page) => page.startsWith('docs/guide/') && !NEED_HOSTS.includes(page));

/** The same goes for these sections of other guides, whose commands take long or need more of the machine. */
const UNRUN_SECTIONS: Readonly<Record<string, readonly string[]>> = {
  'docs/guide/faults.md': ['## Disk faults', '## Power failures'],
  'docs/guide/other-nodes.md': ['# Other places for nodes', '## Local processes', '## SSH hosts', '## The simulation'],
};

/** The pages of the casebook, which lie beside their compose files. */
export const CASE_PAGES = readdirSync(join(ROOT, 'examples/cases')).map((name) => `examples/cases/${name}/README.md`);

/** The cases that `npm run cases` runs. */
export const COMPOSE_CASES = readdirSync(join(ROOT, 'examples/cases')).filter((name) =>
  existsSync(join(ROOT, 'examples/cases', name, 'compose.yaml')),
);

export const textOf = (page: string): string => readFileSync(join(ROOT, page), 'utf8');

/** The text from a heading of a page to the next heading of any level. Throws if the page lacks the heading. */
export function sectionOf(page: string, heading: string): string {
  const sections = textOf(page).split(/^#+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no heading "${heading}"`);
  return section;
}

/** A command that a page shows, as its reader types it. */
export interface DocCommand {
  readonly line: number;
  readonly command: string;
  /** The expected exit code, from a trailing comment such as `# exit 1`. Defaults to 0. */
  readonly exitCode: number;
  /** Its output or a part of it, from a text block that directly follows the command. */
  readonly output?: string;
}

/** A file that a page shows: a block whose first line is a comment with its name. */
export interface DocFile {
  readonly name: string;
  readonly text: string;
}

export interface DocPage {
  readonly commands: readonly DocCommand[];
  readonly files: readonly DocFile[];
}

const NAMED = /^(?:#|\/\/|;;) ([\w./-]+\.(?:ya?ml|json|edn|m?[jt]s))$/;
const OUTPUT = /^\n+```text\n([^]*?\n)```/;
const COMMAND = /(?:^|\||&&)\s*(?:\$|faultline|npx|npm|node|docker|git|ssh) /;
const UNREAD_FENCE = /^\s+```sh|^\s*```(?:bash|zsh|shell|console)/;

/** Returns the commands in a page's sh blocks, in order, and the files it shows. A backslash continues a line. */
export function readPage(markdown: string): DocPage {
  const commands: DocCommand[] = [];
  const files: DocFile[] = [];
  for (const match of markdown.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)) {
    const [, language, body = ''] = match;
    const name = NAMED.exec(body.split('\n')[0] ?? '')?.[1];
    const first = markdown.slice(0, match.index).split('\n').length + 1;
    const output = OUTPUT.exec(markdown.slice(match.index + match[0].length))?.[1];
    if (language === 'sh') commands.push(...commandsIn(body, first, output));
    else if (name !== undefined) files.push({ name, text: body });
  }
  return { commands, files };
}

/** Whether docs.live.test.ts runs a command of a page. manual.live.test.ts checks the options of the others. */
export function isRun(page: string, { line }: DocCommand): boolean {
  const [title = '', ...above] = textOf(page).split('\n').slice(0, line);
  const section = above.findLast((text) => text.startsWith('## ')) ?? title;
  return RUN_GUIDES.includes(page) && UNRUN_SECTIONS[page]?.includes(section) !== true;
}

/** Returns the commands that `readPage` would miss because they are indented or in the wrong kind of block. */
export function strayCommands(markdown: string): readonly string[] {
  const stray: string[] = [];
  let language: string | undefined;
  for (const line of markdown.split('\n')) {
    const fence = /^\s*```(\w*)/.exec(line);
    if (fence !== null) language = language === undefined ? fence[1] : undefined;
    const isPlainCode = language === '' || (language === undefined && /^( {4}|\t)/.test(line));
    if (UNREAD_FENCE.test(line) || (isPlainCode && COMMAND.test(line))) stray.push(line);
  }
  return stray;
}

function commandsIn(body: string, first: number, output: string | undefined): readonly DocCommand[] {
  const found: DocCommand[] = [];
  let begun = '';
  for (const [index, text] of body.split('\n').entries()) {
    const whole = `${begun}${text}`;
    begun = whole.endsWith('\\') ? whole.slice(0, -1) : '';
    const [, command = '', comment = ''] = /^(.*?)(?:\s+#\s(.*))?$/.exec(whole) ?? [];
    if (begun !== '' || command.trim() === '' || command.startsWith('#')) continue;
    found.push({
      line: first + index,
      command: command.trim(),
      exitCode: Number(/\bexit (\d+)/.exec(comment)?.[1] ?? 0),
    });
  }
  return found.map((each) => (each === found.at(-1) && output !== undefined ? { ...each, output } : each));
}
