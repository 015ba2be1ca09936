import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { knownSecrets } from '../../src/secrets/known.js';
import { temporaryFolder } from '../shared/temporary-folder.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import { hideLateTokens } from './run-secrets.js';

it('hides a token that was stored before it was known, and changes nothing else', async () => {
  using root = temporaryFolder('faultline-test-');
  const folder = RunFolder.create({ root: root.path, suite: 'a', seed: 1, started: new Date(0) });
  const history =
    '{"index":0,"time":1,"process":0,"type":"invoke","f":"enter","value":12345678901234567891,"key":"k","format":1}\n' +
    '{"index":1,"time":2,"process":0,"type":"ok","f":"enter","value":{"t":"Zq7-ticket-7f3a9c"},"key":"k"}\n';
  folder.write(FILES.history, history);
  expect(await hideLateTokens(folder)).toBe(false);

  knownSecrets().addToken('Zq7-ticket-7f3a9c');
  expect(await hideLateTokens(folder)).toBe(true);
  const stored = readFileSync(folder.path(FILES.history), 'utf8');
  expect(stored.replace(/\*\*\*_\w+/, 'STAND-IN')).toBe(history.replace('Zq7-ticket-7f3a9c', 'STAND-IN'));
  expect(await hideLateTokens(folder)).toBe(false);
});
