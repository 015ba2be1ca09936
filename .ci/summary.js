// Ends .ci/run: repeats every failure, prints the time of each tier, and adds up the tests.
// The arguments are the folder with the tiers' outcomes, and the names of other checks that failed.
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const [folder, ...failures] = process.argv.slice(2);
const tiers = [];
let [passed, skipped] = [0, 0];

for (const [tier, beside] of [
  ['quick', 'the preparation of the machine'],
  ['live', '.ci/checks'],
  ['live-computing', 'the live tests'],
]) {
  const exit = join(folder, `${tier}.exit`);
  if (!existsSync(exit)) {
    failures.push(`the ${tier} tests did not run`);
    continue;
  }
  const [code, seconds] = readFileSync(exit, 'utf8').split(' ').map(Number);
  const report = join(folder, `${tier}.json`);
  const files = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : [];
  const before = failures.length;
  for (const { name, status, message, assertionResults } of files) {
    const file = relative('.', name);
    const failed = assertionResults.filter((test) => test.status === 'failed');
    for (const test of failed) failures.push(`${file} > ${test.fullName}\n${test.failureMessages.join('\n')}`);
    if (status === 'failed' && failed.length === 0) failures.push(`${file}\n${message}`);
  }
  // Vitest crashed, or caught an error outside any test.
  if (code !== 0 && failures.length === before) failures.push(`the ${tier} tests exited with ${code}; see the output`);

  const tests = files.flatMap((file) => file.assertionResults);
  const count = (...statuses) => tests.filter(({ status }) => statuses.includes(status)).length;
  passed += count('passed');
  skipped += tests.length - count('passed', 'failed');
  const time = `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  tiers.push(`${tier}: ${tests.length} tests in ${time}, beside ${beside}`);
}

for (const failure of failures) console.log(`\nFAILED ${failure.slice(0, 2000)}`);
console.log(`\n${tiers.join('\n')}`);
console.log(`${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
process.exitCode = failures.length > 0 ? 1 : 0;
