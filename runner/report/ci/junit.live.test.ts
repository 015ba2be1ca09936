import { spawnSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { junitXml } from './junit.js';
import { BATCH, STALE } from './testing/batch.js';

/** Runs a real XML parser on each document. Returns the name of the first test case, or the parser's error. */
function parsed(documents: readonly string[]): readonly string[] {
  const script =
    'import json,sys\nimport xml.etree.ElementTree as t\ndef f(d):\n' +
    '  try: return t.fromstring(d.encode("utf-8")).find(".//testcase").get("name")\n  except Exception as e: ' +
    'return "NOT XML: "+str(e)\nprint(json.dumps([f(d) for d in json.load(sys.stdin)]))';
  const { stdout, stderr } = spawnSync('python3', ['-c', script], {
    input: JSON.stringify(documents),
    encoding: 'utf8',
  });
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as readonly string[];
}
const hasPython = spawnSync('python3', ['-c', 'import xml.etree.ElementTree']).status === 0;

describe('JUnit XML', () => {
  it.skipIf(!hasPython)(
    `is XML whatever is found, and says it${hasPython ? '' : ' (skipped: there is no python3 to parse it)'}`,
    () => {
      const texts = [
        ...fc.sample(fc.string({ unit: 'binary', minLength: 1 }), { seed: 1, numRuns: 300 }),
        ...fc.sample(
          fc.string({
            unit: fc.constantFrom(
              '<',
              '&',
              '"',
              "'",
              ']]>',
              '\u0000',
              '\u001b',
              '\ud800',
              '\udfff',
              '\ufffe',
              '\n',
              '\r',
              '\t',
              '😀',
            ),
          }),
          { seed: 1, numRuns: 300 },
        ),
      ];
      const documents = texts.map((text) =>
        junitXml({ ...BATCH, name: text, runs: [{ ...STALE, name: text, headline: text, command: text }] }),
      );
      const forbidden = /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu;
      expect(parsed(documents)).toEqual(
        texts.map((text) =>
          text.replace(forbidden, (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`),
        ),
      );
    },
  );
});
