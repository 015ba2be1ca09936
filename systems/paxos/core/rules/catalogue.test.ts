import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { CORE_BUGS } from '../index.js';

it('every bug has a unique name, a protocol part, and faults and workloads that expose it', () => {
  expect(new Set(CORE_BUGS.map(({ name }) => name)).size).toBe(CORE_BUGS.length);
  for (const { part, faults, workloads, symptom, meaning } of CORE_BUGS) {
    expect([part, symptom, meaning].every((text) => text.length > 0)).toBe(true);
    expect(faults.length * workloads.length).toBeGreaterThan(0);
  }
});

/** The production sources in a folder, by file name. */
function sourcesIn(path: string): readonly (readonly [name: string, text: string])[] {
  const folder = new URL(path, import.meta.url);
  return readdirSync(folder)
    .filter((name) => /(?<!\.test)\.ts$/.test(name))
    .map((name) => [name, readFileSync(new URL(name, folder), 'utf8')]);
}

it('lists every entry of this folder', () => {
  const entries = sourcesIn('./').flatMap(([, text]) => text.match(/(?<=\(')[\w-]+(?=', \{)/g) ?? []);
  expect(CORE_BUGS.map(({ name }) => name).sort()).toEqual(entries.sort());
});

it('only rules ask whether a bug is switched on', () => {
  const offenders = sourcesIn('../').filter(([, text]) => /hasBug|bugs\.has/.test(text));
  expect(offenders.map(([name]) => name)).toEqual([]);
});

it('loads nothing of the core but ballots', () => {
  const imports = sourcesIn('./').flatMap(([, text]) => [...text.matchAll(/^import (?!type)[^;]*'(\.\.\/.*)';/gm)]);
  expect(new Set(imports.map(([, path]) => path))).toEqual(new Set(['../ballot.js']));
});
