// Ends .ci/run: prints where the time went, every repeated run and every failure, and adds up the tests.
// The arguments are the folder with the outcomes that .ci/steps records, and any other failures.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

const SLOWEST_FILES = 20;
const [folder, ...otherFailures] = process.argv.slice(2);

function read(name) {
  const path = join(folder, name);
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

function readStep(name) {
  const [start, seconds, user, system, code] = read(`${name}.step`).trim().split(/\s+/).map(Number);
  const report = read(`${name}.json`);
  const files = report === '' ? [] : JSON.parse(report).testResults;
  return { name, start, seconds, processorSeconds: user + system, code, files, log: read(`${name}.log`) };
}

function failuresOfFile({ name, status, message, assertionResults }) {
  const file = relative('.', name);
  const failed = assertionResults.filter((test) => test.status === 'failed');
  if (status === 'failed' && failed.length === 0) return [`${file}\n${message}`];
  return failed.map((test) => `${file} > ${test.fullName}\n${test.failureMessages.join('\n')}`);
}

function failuresOfStep({ name, code, files, log }) {
  const failures = files.flatMap(failuresOfFile);
  if (failures.length > 0 || code === 0) return failures;
  // It is not a step of tests, or Vitest crashed, or it caught an error outside any test.
  const ending = code === undefined ? 'did not end' : `exited with ${code}`;
  return [`the step ${name} ${ending}\n${log.slice(-1500)}`];
}

/** Vitest also reports the tests of the other tier in a file, as skipped. */
function testsOf({ name, files }) {
  const tests = files.flatMap((file) => file.assertionResults);
  return tests.filter(({ tags }) => tags.includes('long') === (name === 'long'));
}

function minutes(seconds) {
  if (!Number.isFinite(seconds)) return '?'.padStart(10);
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`.padStart(10);
}

function printSection(title, lines) {
  console.log(`\n${title}\n${lines.join('\n') || '  none'}`);
}

function printSlowestFiles(steps) {
  const files = steps.flatMap((step) =>
    step.files.map(({ name, startTime, endTime }) => ({ name, step: step.name, ms: endTime - startTime })),
  );
  const slowest = files.sort((a, b) => b.ms - a.ms).slice(0, SLOWEST_FILES);
  const lines = slowest.map(({ name, step, ms }) => `${minutes(ms / 1000)}  ${relative('.', name)} (${step})`);
  printSection('Slowest files, in minutes:', lines);
}

function printSteps(steps) {
  const began = steps[0].start;
  const lines = steps.map((step) => {
    const times = [step.start - began, step.seconds, step.processorSeconds].map(minutes).join('');
    const tests = step.files.length > 0 ? `, ${testsOf(step).length} tests` : '';
    return `${times}  ${step.name}${tests}`;
  });
  const heading = ['start', 'length', 'processor'].map((word) => word.padStart(10)).join('');
  const total = `${minutes(Date.now() / 1000 - began).padStart(20)}            in all`;
  printSection('Steps, in minutes. They overlap, and the processor time of containers is not counted:', [
    heading,
    ...lines,
    total,
  ]);
}

/** tests/repeat.ts writes these lines. */
function printRepeats(steps) {
  const lines = steps.flatMap(({ log }) => log.match(/(?<=Repeated after UNKNOWN: ).*/g) ?? []);
  printSection(
    'Runs that were repeated after UNKNOWN:',
    lines.map((line) => `  ${line}`),
  );
}

const steps = readdirSync(folder)
  .filter((name) => name.endsWith('.step'))
  .map((name) => readStep(basename(name, '.step')))
  .sort((a, b) => a.start - b.start);
printSlowestFiles(steps);
printSteps(steps);
printRepeats(steps);

const failures = [...otherFailures, ...steps.flatMap(failuresOfStep)];
for (const failure of failures) console.log(`\nFAILED ${failure.slice(0, 2000)}`);

const statuses = steps.flatMap(testsOf).map(({ status }) => status);
const passed = statuses.filter((status) => status === 'passed').length;
const skipped = statuses.filter((status) => status !== 'passed' && status !== 'failed').length;
console.log(`\n${passed} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
process.exitCode = failures.length > 0 ? 1 : 0;
