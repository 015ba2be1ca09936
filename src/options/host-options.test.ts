import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { accessOf, HOST_OPTIONS, nodeCountOf } from './host-options.js';

const folder = mkdtempSync(join(tmpdir(), 'fl-hosts-'));
const hosts = (text: string): readonly string[] => HOST_OPTIONS.hosts.parse(text, '--hosts');

afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe('--hosts', () => {
  it('accepts a list, or a file with one host per line', () => {
    expect(hosts('root@h1, h2:23')).toEqual(['root@h1', 'h2:23']);
    writeFileSync(join(folder, 'hosts'), '# ours\nroot@h1\n\nh2:23  # the slow one\n');
    expect(hosts(join(folder, 'hosts'))).toEqual(['root@h1', 'h2:23']);
  });

  it('rejects an empty list and duplicates', () => {
    expect(() => hosts(',')).toThrow('names no host');
    expect(() => hosts('h1,h2,h1')).toThrow('h1 is named twice');
  });

  it('sets the number of nodes unless fewer are requested', () => {
    expect([
      nodeCountOf({ hosts: ['h1', 'h2', 'h3'] }),
      nodeCountOf({ hosts: ['h1', 'h2'], nodes: 1 }),
      nodeCountOf({}),
    ]).toEqual([3, 1, 5]);
    expect(() => nodeCountOf({ hosts: ['h1'], nodes: 2 })).toThrow('--hosts lists only 1');
  });

  it('is required by the other SSH options', () => {
    expect(accessOf({})).toBeUndefined();
    expect(() => accessOf({ sshKey: 'k' })).toThrow('--ssh-key cannot be used without --hosts');
  });
});
