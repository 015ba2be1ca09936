// Stores how long each live and slow test file took, which decides the order in which Vitest starts them.
//
//   store-times.js LOG [TABLE]
//
// LOG is the output of .ci/run. A file that did not pass there keeps its old time, and a deleted one is dropped.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';

/** The line that Vitest prints for a file that has passed. */
const PASSED = /✓ .*?(\S+\.(?:live|slow)\.test\.ts) \(\d+ tests?[^)]*\) (\d+)ms/g;

const [log, table = 'tests/file-times.json'] = process.argv.slice(2);

function fail(message) {
  console.error(message);
  process.exit(2);
}

if (log === undefined || !existsSync(log))
  fail('Usage: node .ci/store-times.js LOG, where LOG is the output of .ci/run');
const lines = [...stripVTControlCharacters(readFileSync(log, 'utf8')).matchAll(PASSED)];
if (lines.length === 0) fail(`${log} names no live or slow test file that has passed.`);

const measured = Object.fromEntries(lines.map(([, file, ms]) => [file, Math.ceil(ms / 1000)]));
const times = { ...JSON.parse(readFileSync(table, 'utf8')), ...measured };
const files = Object.keys(times).filter((file) => existsSync(file));
const sorted = Object.fromEntries(files.toSorted().map((file) => [file, times[file]]));
writeFileSync(table, `${JSON.stringify(sorted, undefined, 2)}\n`);
console.log(`${table} has the times of ${files.length} files.`);
