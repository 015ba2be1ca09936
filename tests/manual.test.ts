import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { faultline, run } from './command.js';
import { readPage } from './doc-commands.js';

const ROOT = resolve(import.meta.dirname, '..');
const PAGES = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`);

const textOf = (page: string): string => readFileSync(join(ROOT, page), 'utf8');
const proseOf = (page: string): string => textOf(page).replace(/^```[^]*?^```/gm, '');

function linksOf(page: string) {
  return [...proseOf(page).matchAll(/\]\((?!https?:)([^)#]*)#?([^)]*)\)/g)].map(([, path = '', anchor = '']) => ({
    file: path === '' ? page : relative(ROOT, resolve(ROOT, dirname(page), path)),
    anchor,
  }));
}

/** The anchors that GitHub gives the headings of a page. */
function anchorsOf(page: string): string[] {
  const headings = proseOf(page).match(/(?<=^#+ ).*/gm) ?? [];
  return headings.map((text) =>
    text
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

describe('the manual', () => {
  it.each(['README.md', ...PAGES])('%s links only to files and headings that the package has', (page) => {
    const works = ({ file, anchor }: { file: string; anchor: string }): boolean =>
      /^(docs|examples|README|LICENSE)/.test(file) &&
      existsSync(join(ROOT, file)) &&
      (anchor === '' || anchorsOf(file).includes(anchor));
    expect(linksOf(page).filter((link) => !works(link))).toEqual([]);
  });

  it('lists every page in its index', () => {
    expect(['docs/index.md', ...linksOf('docs/index.md').map(({ file }) => file)].sort()).toEqual(PAGES.toSorted());
  });

  it('never installs faultline from a registry', () => {
    expect(['README.md', ...PAGES].filter((page) => /npm i(nstall)?( -\S+)* faultline\s/.test(textOf(page)))).toEqual(
      [],
    );
  });

  it.each(['options', 'faults', 'workloads', 'systems', 'plugins'])(
    'has a current %s page (npm run docs)',
    async (page) => {
      expect(textOf(`docs/reference/${page}.md`)).toBe(`${(await faultline('reference', page)).stdout}\n`);
    },
  );
});

/** docs.test.ts runs the commands of start/ and use/. The others take too long, or need servers and hosts. */
describe('a command on the other pages', () => {
  const commands = PAGES.filter((page) => !/^docs\/(start|use)\//.test(page))
    .flatMap((page) => readPage(textOf(page)).commands)
    .flatMap(({ command }) => /(?:^|\s)faultline (\w[^|>&;]+)/.exec(command)?.[1]?.trim() ?? []);

  it.each([...new Set(commands)])('has only options that exist: %s', async (command) => {
    const words = command.split(/\s+/).map((word) => word.replace(/^['"]|['"]$/g, ''));
    const help = await run([...words.slice(0, /^(image|explore) \w/.test(command) ? 2 : 1), '--help']);
    expect(help.out).toMatch(new RegExp(`^Usage: .* ${words[0] ?? ''}`));
    expect(help.out.match(/--?[a-z][\w-]*/g)).toEqual(
      expect.arrayContaining(words.filter((word) => /^--?[a-z]/.test(word))),
    );
    // Even a dry run contacts the engine or the hosts.
    if (words[0] !== 'test' || /--cluster (docker|ssh)|--(compose|attach|at) /.test(command)) return;
    const { code, err } = await run([...words, ...(words.includes('--runs') ? ['--runs', '2'] : []), '--dry-run']);
    // A fault that this machine cannot inject is not a mistake of the page.
    if (!/doctor/.test(err)) expect(code, err).toBe(0);
  });
});
