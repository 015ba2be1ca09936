import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { openHistory } from '../../runner/formats/import/open-history.js';
import { readJepsenEdn, readJepsenLog } from '../../runner/formats/import/testing/whole-text.js';
import { corporaPresent, DATA, manifest, overCorpora, recorded } from '../../checkers/testing/corpora.js';
import type { Op } from '../../src/internal.js';
import { run } from '../support/command.js';

const rowsOf = (prefix: string) => manifest(prefix).filter(({ file }) => existsSync(DATA + file));

async function read(source: string | AsyncIterable<Uint8Array>, name: string): Promise<readonly Op[]> {
  const ops: Op[] = [];
  for await (const batch of (await openHistory(source, { name })).batches) ops.push(...batch);
  return ops;
}

describe.skipIf(!corporaPresent)(overCorpora('recorded histories'), () => {
  it('are all detected and read as streams', async () => {
    const rows = [
      'porcupine/jepsen/',
      'porcupine/kv/',
      'knossos/',
      'knossos-old/history.edn',
      'history-sim/',
      'elle-cli/elle/paper-example.json',
      'elle-cli/knossos/',
    ].flatMap(rowsOf);
    expect(rows.length).toBeGreaterThan(140);
    for (const { file } of rows) expect((await read(DATA + file, file)).length, file).toBeGreaterThan(3);
  });

  it('give the same events with the non-streaming readers', async () => {
    for (const { file } of [...rowsOf('porcupine/jepsen/').slice(0, 5), ...rowsOf('knossos/').slice(0, 5)]) {
      const text = recorded(file);
      const whole = (file.startsWith('porcupine') ? readJepsenLog : readJepsenEdn)(text, { source: file });
      const chunks = (text.match(/.{1,1007}/gs) ?? []).flatMap((piece) => [piece.slice(0, 1000), piece.slice(1000)]);
      expect(await read(Readable.from(chunks.map((chunk) => Buffer.from(chunk))), file)).toEqual(whole);
    }
  });

  async function expectVerdicts(prefix: string, most: number, model: string): Promise<void> {
    const rows = rowsOf(prefix);
    const chosen = rows.filter((_, i) => i % Math.ceil(rows.length / most) === 0 || rows.length <= most);
    expect(chosen.length).toBeGreaterThan(1);
    const flags = ['--model', model];
    for (const { file, expected } of chosen) {
      // A history without a successful operation proves nothing.
      const code = expected !== 'valid' ? 1 : /:ok\b/.test(recorded(file)) ? 0 : 2;
      expect((await run(['check', DATA + file, ...flags])).code, file).toBe(code);
      for (const to of ['ndjson', 'edn']) {
        const { out } = await run(['convert', DATA + file, '--to', to]);
        const keyed = to === 'edn' && model === 'kv' ? ['--keyed'] : [];
        expect((await run(['check', '-', ...flags, ...keyed], out)).code, `${file} as ${to}`).toBe(code);
      }
    }
  }

  it.each([
    ['porcupine/jepsen/', 12, 'cas-register'],
    ['porcupine/kv/', 9, 'kv'],
  ])('of %s have their verdicts, as they are and converted', expectVerdicts);

  it.each([['knossos/cas-register/', 60, 'cas-register']])(
    'of %s have their verdicts, as they are and converted',
    { tags: 'long' },
    expectVerdicts,
  );
});
