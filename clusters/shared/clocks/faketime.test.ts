import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findFaketime } from './faketime.js';

/** The word size, the processor and the C library of a build. */
const BUILDS = {
  x64: [2, 62, 'libc.so.6'],
  arm64: [2, 183, 'libc.so.6'],
  i386: [1, 3, 'libc.so.6'],
  musl: [2, 62, 'libc.musl-x86_64.so.1'],
} as const;

function folderFound(architecture: string, folders: Readonly<Record<string, keyof typeof BUILDS>>): string | undefined {
  const root = mkdtempSync(join(tmpdir(), 'faultline-faketime-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [folder, build] of Object.entries(folders)) {
    const [wordSize, machine, libc] = BUILDS[build];
    const header = Buffer.concat([Buffer.from('\x7fELF'), Buffer.from([wordSize, 1])], 64);
    header.writeUInt16LE(machine, 18);
    mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(join(root, folder, 'libfaketimeMT.so.1'), Buffer.concat([header, Buffer.from(libc)]));
  }
  const found = findFaketime(root, architecture);
  return found && dirname(found).slice(root.length + 1);
}

describe.skipIf(process.platform !== 'linux')('libfaketime', () => {
  const debian = {
    'usr/lib/aarch64-linux-gnu/faketime': 'arm64',
    'usr/lib/i386-linux-gnu/faketime': 'i386',
    'usr/lib/x86_64-linux-gnu/faketime': 'x64',
  } as const;

  it.each([
    ['Debian', 'x64', debian, 'usr/lib/x86_64-linux-gnu/faketime'],
    ['Debian', 'arm64', debian, 'usr/lib/aarch64-linux-gnu/faketime'],
    ['Fedora', 'x64', { 'usr/lib/faketime': 'i386', 'usr/lib64/faketime': 'x64' }, 'usr/lib64/faketime'],
    ['a system without the subfolder', 'arm64', { 'usr/lib64': 'arm64' }, 'usr/lib64'],
    ['Arch', 'x64', { 'usr/lib/faketime': 'x64' }, 'usr/lib/faketime'],
    ['a build from source', 'x64', { 'usr/local/lib/faketime': 'x64' }, 'usr/local/lib/faketime'],
    ['Alpine', 'x64', { 'usr/lib/faketime': 'musl' }, undefined],
    ['an empty system', 'x64', {}, undefined],
  ] as const)('is looked for on %s (%s)', (_, architecture, folders, expected) => {
    expect(folderFound(architecture, folders)).toBe(expected);
  });
});
