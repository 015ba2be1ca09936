// Ends .ci/run: prints where the time went, what was left out or repeated, and every failure, and adds up the tests.
//
//   summary.js FOLDER prepared|unprepared [FAILURE...]
//
// The folder has the outcomes that .ci/steps records. On a prepared machine, every essential test must have run.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

const SLOWEST_FILES = 20;
const [folder, machine, ...otherFailures] = process.argv.slice(2);
/** The files whose essential tests cannot run on this machine, separated by spaces. */
const excused = (process.env.CI_MAY_SKIP ?? '').split(' ');

const isSkipped = ({ status }) => status !== 'passed' && status !== 'failed';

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
  if (code === 0) return failures;
  // tests/support/process-deaths.ts writes these lines.
  const deaths = log.match(/A test process died with .*/g) ?? [];
  failures.push(...deaths.map((death) => `the step ${name}\n${death}`));
  if (failures.length > 0) return failures;
  // It is not a step of tests, or Vitest crashed, or it caught an error outside any test.
  const ending = code === undefined ? 'did not end' : `exited with ${code}`;
  return [`the step ${name} ${ending}\n${log.slice(-1500)}`];
}

function testsInFile({ name, assertionResults }) {
  return assertionResults.map((test) => ({ ...test, file: relative('.', name) }));
}

/** Vitest also reports the tests of the other tier in a file, as skipped. */
function testsOf({ name, files }) {
  return files.flatMap(testsInFile).filter(({ tags }) => tags.includes('long') === (name === 'long'));
}

/** An essential test that was also given the tag `long` counts as skipped. */
function skippedEssentials({ name, files }) {
  if (machine !== 'prepared' || name === 'long') return [];
  return files
    .flatMap(testsInFile)
    .filter((test) => test.tags.includes('essential') && isSkipped(test))
    .filter(({ file }) => !excused.includes(file))
    .map(
      ({ file, fullName }) => `${file} > ${fullName}\nThis test is essential, but it was skipped. See CONTRIBUTING.md.`,
    );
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

/** tests/support/repeat.ts writes these lines. */
function printRepeats(steps) {
  const lines = steps.flatMap(({ log }) => log.match(/(?<=Repeated after UNKNOWN: ).*/g) ?? []);
  printSection(
    'Runs that were repeated after UNKNOWN:',
    lines.map((line) => `  ${line}`),
  );
}

/** The title of a skipped test says what it lacks, so one title is shown for each file. */
function printLeftOut(skipped) {
  const files = [...new Set(skipped.map(({ file }) => file))].map((file) => {
    const tests = skipped.filter((test) => test.file === file);
    return `${tests.length} of the tests in ${file}, such as "${tests[0].fullName}"`;
  });
  printSection(
    'Left out:',
    files.map((line) => `  ${line}`),
  );
}

const steps = readdirSync(folder)
  .filter((name) => name.endsWith('.step'))
  .map((name) => readStep(basename(name, '.step')))
  .sort((a, b) => a.start - b.start);
const tests = steps.flatMap(testsOf);
const skipped = tests.filter(isSkipped);
printSlowestFiles(steps);
printSteps(steps);
printRepeats(steps);
printLeftOut(skipped);

const failures = [...otherFailures, ...steps.flatMap(failuresOfStep), ...steps.flatMap(skippedEssentials)];
for (const failure of failures) console.log(`\nFAILED ${failure.slice(0, 2000)}`);

const passed = tests.filter(({ status }) => status === 'passed');
const totals = [`${passed.length} passed`, `${failures.length} failed`];
if (skipped.length > 0) totals.push(`${skipped.length} skipped`);
console.log(`\n${totals.join(', ')}`);
process.exitCode = failures.length > 0 ? 1 : 0;
