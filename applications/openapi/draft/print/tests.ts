/** Prints the tests of a plan, and the `login` that creates what they share. */
import { helperNamed } from '../plan/helpers.js';
import { everythingIn, partsOf, type Step, stepsOf, type Test, type Value, valuesOf } from '../plan/plan.js';
import { ME } from '../resources/user.js';
import { type Code, flat, group, layOut } from './code.js';
import { expression, requestCode } from './values.js';

/** It has the form of a round's id, so that states are compared without it. */
const SHARED_ID = 'const id = `shared-${crypto.randomUUID().slice(0, 7)}-000000`;';

/** The imports and the definitions of the helpers that the tests use. */
export function helpersCode(tests: readonly Test[]): { imports: readonly string[]; definitions: readonly string[] } {
  const calls = tests.flatMap((test) => everythingIn(valuesOf(test))).filter((value) => value.kind === 'call');
  const helpers = [...new Set(calls.map(({ helper }) => helper))].map(helperNamed);
  return {
    imports: helpers.flatMap(({ imports }) => imports ?? []),
    definitions: helpers.flatMap(({ definition }) => definition ?? []),
  };
}

/** `signIn` names the user's own login, if the file imports one. */
export function loginCode(tests: readonly Test[], signIn: string | undefined): string {
  const steps = stepsOf(tests.flatMap((test) => stepsOf(valuesOf(test)).filter(({ isShared }) => isShared)));
  if (steps.length === 0) return signIn === undefined ? '' : `export const login = ${signIn};`;
  const ofRounds = tests.flatMap((test) => [...valuesOf(test), ...ownSteps(test).map(({ value }) => value)]);
  const kept = namesIn(ofRounds);
  const used = namesIn(steps.map(({ value }) => value));
  const session = signIn === undefined ? undefined : 'session';
  const statements = [
    ...(signIn === undefined ? [] : [`const session = await ${signIn}(api);`]),
    ...(used.has('id') ? [SHARED_ID] : []),
    ...steps.map((step) => statement(step, kept.has(step.name) ? `${step.name} = ` : declaration(step, used), session)),
    ...(signIn === undefined ? [] : ['return session;']),
  ];
  return [
    '// What all rounds share. Each run creates it anew.',
    ...steps.filter(({ name }) => kept.has(name)).map(({ name }) => `let ${name};`),
    '',
    'export async function login(api) {',
    ...statements.map((code) => layOut(code, '  ')),
    '}',
  ].join('\n');
}

export function testsCode(tests: readonly Test[]): string {
  const body = tests.map(testCode).join('\n\n');
  return `/** @type {import('faultline').AppTests} */\nexport const tests = {\n${body}\n};`;
}

function ownSteps(test: Test): readonly Step[] {
  return stepsOf(valuesOf(test)).filter(({ isShared }) => !isShared);
}

/** The variables that the values use. */
function namesIn(values: readonly Value[]): ReadonlySet<string> {
  const nameOf = (part: Value): readonly string[] => {
    if (part.kind === 'step') return [part.name];
    if (part.kind === 'id') return ['id'];
    return part.kind === 'n' || part.kind === 'cycle' ? ['n'] : [];
  };
  return new Set(values.flatMap(partsOf).flatMap(nameOf));
}

/** What a function gets from setup. That includes shared parents, because a second login would replace them. */
function inputsOf(values: readonly Value[]): readonly string[] {
  const names = [...namesIn(values)].filter((name) => name !== 'n' && name !== ME);
  return names.toSorted((a, b) => Number(b === 'id') - Number(a === 'id'));
}

function declaration({ name }: Step, used: ReadonlySet<string>): string {
  return used.has(name) ? `const ${name} = ` : '';
}

function statement({ value }: Step, start: string, session?: string): Code {
  const rest = [expression(value, session), ';'];
  return value.kind === 'text' && start !== '' ? { head: start.trimEnd(), rest } : [start, rest];
}

function testCode(test: Test): string {
  const calls = [test.read, ...test.actions.map(({ request }) => request)];
  const inputs = inputsOf(calls);
  const hasObjectAsId = inputs.some((name) => name !== 'id');
  return [
    `  ${test.name}: {`,
    ...setupLines(test, calls, hasObjectAsId ? inputs : undefined),
    '    actions: {',
    ...test.actions.map(({ name, request }) => functionCode(name, request, hasObjectAsId, '      ')),
    '    },',
    functionCode('read', test.read, hasObjectAsId, '    '),
    '  },',
  ].join('\n');
}

function setupLines(test: Test, calls: readonly Value[], result: readonly string[] | undefined): readonly string[] {
  const steps = ownSteps(test);
  if (steps.length === 0 && result === undefined) return [];
  const used = namesIn([...calls, ...steps.map(({ value }) => value)]);
  const statements = [
    ...steps.map((step) => statement(step, declaration(step, used))),
    ...(result === undefined ? [] : [['return { id: ', group('{', result, '}'), ' };']]),
  ];
  const head = `    async setup(${used.has('id') ? 'api, id' : 'api'}) {`;
  return [head, ...statements.map((code) => layOut(code, '      ')), '    },'];
}

function functionCode(name: string, value: Value, hasObjectAsId: boolean, indent: string): string {
  const inputs = inputsOf([value]);
  const second = hasObjectAsId ? flat(group('{', inputs, '}')) : 'id';
  const parameters = ['api', second, ...(namesIn([value]).has('n') ? ['n'] : [])];
  const head = `${name}: ${value.kind === 'request' ? '' : 'async '}(${parameters.join(', ')}) =>`;
  if (value.kind === 'object') return layOut([head, ' (', expression(value), '),'], indent);
  return layOut({ head, rest: [value.kind === 'request' ? requestCode(value) : expression(value), ','] }, indent);
}
