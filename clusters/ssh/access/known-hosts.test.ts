import { createHmac, randomBytes } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judgeHost, judgeKey, knownName, knownTypes, parseKnownHosts } from './known-hosts.js';

const [hostKey, other] = [Buffer.from('own key'), Buffer.from('other key')];
const [keyText, otherText] = [hostKey.toString('base64'), other.toString('base64')];

function judge(text: string, host: string, port = 22, key = hostKey): string {
  return judgeKey(parseKnownHosts(text, 'known'), knownName(host, port), key).kind;
}

function hashed(name: string): string {
  const salt = randomBytes(20);
  return `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update(name).digest('base64')}`;
}

describe('the keys of known hosts', () => {
  it('are matched by host and port', () => {
    const text = `# a comment\n\nh1,10.0.0.1 ssh-ed25519 ${keyText} user@somewhere\n[h2]:2222 ssh-ed25519 ${keyText}\n`;
    expect([judge(text, 'h1'), judge(text, 'H1'), judge(text, '10.0.0.1'), judge(text, 'h2', 2222)]).toEqual([
      'known',
      'known',
      'known',
      'known',
    ]);
    expect([judge(text, 'h1', 2222), judge(text, 'h2'), judge(text, 'h11'), judge(text, '10.0.0.12')]).toEqual([
      'unknown',
      'unknown',
      'unknown',
      'unknown',
    ]);
  });

  it.each([
    [`h1 ssh-ed25519 ${keyText}`, 'known'],
    [`h1 ssh-ed25519 ${otherText}`, 'unknown'],
    [`h1 ssh-ed25519 ${keyText}\n[h1]:2222 ssh-ed25519 ${otherText}`, 'changed'],
    [`h1 ssh-ed25519 ${keyText}\n@revoked h1 ssh-ed25519 ${keyText}`, 'revoked'],
  ])('count for another port only if that has no entry: %j', (text, kind) => {
    expect(judgeHost(parseKnownHosts(text, 'known'), 'h1', 2222, hostKey).kind).toBe(kind);
  });

  it('can have many wildcards', () => {
    const text = `${'*?'.repeat(40)}x ssh-ed25519 ${keyText}`;
    expect([judge(text, 'a'.repeat(200)), judge(text, `${'a'.repeat(200)}x`)]).toEqual(['unknown', 'known']);
  });

  it('can have hashed names', () => {
    fc.assert(
      fc.property(fc.domain(), fc.integer({ min: 1, max: 65_535 }), (host, port) => {
        const text =
          `${hashed(knownName('elsewhere', 22))} ssh-ed25519 ${otherText}\n` +
          `${hashed(knownName(host, port))} ssh-ed25519 ${keyText}`;
        expect(judge(text, host, port)).toBe('known');
        expect(judge(text, `x${host}`, port)).toBe('unknown');
      }),
    );
  });

  it('can have patterns with negations', () => {
    const text = `*.lab,!bad.lab,db-? ssh-ed25519 ${keyText}`;
    expect([
      judge(text, 'a.lab'),
      judge(text, 'bad.lab'),
      judge(text, 'db-1'),
      judge(text, 'db-12'),
      judge(text, 'alab'),
    ]).toEqual(['known', 'unknown', 'known', 'unknown', 'unknown']);
  });

  it('that differ are reported as changed, with the line number', () => {
    expect(judgeKey(parseKnownHosts(`\nh1 ssh-ed25519 ${otherText}`, 'known'), 'h1', hostKey)).toEqual({
      kind: 'changed',
      at: 'known:2',
    });
  });

  it('that are revoked are rejected even if another line lists them', () => {
    const text = `h1 ssh-ed25519 ${keyText}\n@revoked * ssh-ed25519 ${keyText}`;
    expect([judge(text, 'h1'), judge(text, 'h1', 22, other)]).toEqual(['revoked', 'changed']);
  });

  it('determine the requested key types, ignoring certificate authorities', () => {
    const known = parseKnownHosts(
      `h1 ssh-rsa ${keyText}\nh1 ecdsa-sha2-nistp256 ${otherText}\n@cert-authority * ssh-ed25519 ${keyText}`,
      'known',
    );
    expect(knownTypes(known, 'h1')).toEqual(['ssh-rsa', 'ecdsa-sha2-nistp256']);
    expect(judgeKey(known, 'h2', hostKey).kind).toBe('unknown');
  });
});
