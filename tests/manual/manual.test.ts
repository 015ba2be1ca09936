import { existsSync, globSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { OTHER_KINDS } from '../../commands/cli/reference/other-kinds.js';
import * as api from '../../src/index.js';
import { faultline } from '../support/command.js';
import { CASE_PAGES, PAGES, readPage, ROOT, strayCommands, textOf } from '../support/doc-commands.js';
import { PRODUCT_FOLDERS, sourceFiles } from '../support/source-files.js';

const FOR_CONTRIBUTORS = readdirSync(join(ROOT, 'contributing')).map((name) => `contributing/${name}`);
const REFERENCE_PAGES = readdirSync(join(ROOT, 'docs/reference')).map((name) => basename(name, '.md'));
const ALL_PAGES = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...FOR_CONTRIBUTORS, ...PAGES, ...CASE_PAGES];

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
  it.each(ALL_PAGES)('%s links only to files and headings that the package has', (page) => {
    const works = ({ file, anchor }: { file: string; anchor: string }): boolean =>
      /^(docs|contributing|examples|README|CHANGELOG|CONTRIBUTING|LICENSE)/.test(file) &&
      existsSync(join(ROOT, file)) &&
      (anchor === '' || anchorsOf(file).includes(anchor));
    expect(linksOf(page).filter((link) => !works(link))).toEqual([]);
  });

  it.each(ALL_PAGES)('%s names only paths that the repository has', (page) => {
    const folders = [...PRODUCT_FOLDERS, 'tests', 'examples', 'docs'].join('|');
    const paths = proseOf(page).match(new RegExp(`(?<=\`)(${folders})/[\\w./-]*(?=\`)`, 'g'));
    // Capitals mark a placeholder, as in `nemeses/NAME/index.ts`.
    expect((paths ?? []).filter((path) => !/[A-Z]{3}/.test(path) && !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('lists every page in its index', () => {
    const listed = linksOf('docs/index.md').map(({ file }) => file);
    expect(['docs/index.md', ...listed].sort()).toEqual(['CHANGELOG.md', 'CONTRIBUTING.md', ...PAGES].sort());
  });

  it.each(ALL_PAGES)('%s has its commands in sh blocks, and starts faultline with npx', (page) => {
    expect(strayCommands(textOf(page))).toEqual([]);
    const commands = readPage(textOf(page)).commands.map(({ command }) => command);
    expect(commands.filter((command) => /(?<!npx )(?<!\S)faultline(?!\S)/.test(command))).toEqual([]);
  });

  it('never installs faultline from a registry', () => {
    expect(ALL_PAGES.filter((page) => /npm i(nstall)?( -\S+)* faultline\s/.test(textOf(page)))).toEqual([]);
  });

  it.each(REFERENCE_PAGES)('has a current %s page (npm run docs)', async (page) => {
    expect(textOf(`docs/reference/${page}.md`)).toBe(`${(await faultline('reference', page)).stdout}\n`);
  });

  it('or an example shows everything that the package exports', () => {
    const examples = globSync('examples/**/*.mjs', { cwd: ROOT, exclude: ['**/node_modules'] });
    const text = [...PAGES, ...examples].map(textOf).join('\n');
    const names = [...Object.keys(api), ...Object.keys(api.gen).map((name) => `gen.${name}`)];
    expect(names.filter((name) => !new RegExp(`\\b${name}\\b`).test(text))).toEqual([]);
  });

  it('describes every note of the monitor', () => {
    const notes = textOf('src/history/notes.ts').match(/(?<=isMonitorNote\(op, ')[\w-]+/g) ?? [];
    expect(notes).toContain('leader');
    expect(notes.filter((f) => !textOf('docs/reference/results.md').includes(`| \`${f}\` |`))).toEqual([]);
  });

  it('lists only kinds of finding that a checker has', () => {
    const files = sourceFiles().filter((name) =>
      /^(checkers|runner\/run\/judge)\/(?!.*(\.test\.ts|testing))/.test(name),
    );
    const source = [...files, 'src/history/answered.ts', 'src/history/shaped-keys.ts'].map(textOf).join('');
    const kinds = Object.values(OTHER_KINDS).flatMap((group) => Object.keys(group));
    expect(kinds.filter((kind) => !source.includes(`'${kind}'`))).toEqual([]);
  });
});
