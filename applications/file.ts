/** Checks the exports of the test file for `--app`. */
import { distance } from 'fastest-levenshtein';
import { z } from 'zod';
import { defined, guess, lookUp, nearestName } from '../runner/index.js';
import type { Endpoint } from '../src/control/cluster.js';
import { isRecord } from '../src/history/is-record.js';
import { MAX_NAMES } from '../src/history/table/builder.js';
import type { AppApi, AppOutcome, AppTest } from '../src/plugin/app-tests.js';
import { LOG_PATTERN_FIELDS } from '../src/plugin/log-patterns.js';
import { membersOf, type Exports } from '../targets/client-file/members.js';
import { mistake, show } from '../targets/client-file/mistake.js';
import type { SettingRow } from '../targets/client-file/settings.js';
import { COMMAND_EXAMPLES, commandsOf, type Commands } from './commands.js';

/** The test that `faultline init app` drafts. Its paths are made up, so no run starts while it has this name. */
export const DRAFT_TEST = 'RENAME_ME';

/** The operations of a round beside its actions. */
export const SETUP = 'setup';
export const READ = 'read';

const USUAL_CALLS = 16;
const MAX_CALLS = 64;
/** The scenarios of a test without rules grow with the cube of this number. */
export const MAX_COMPARED_ACTIONS = 60;
export const MAX_TESTS = 100;
const MAX_LEASE_MS = 3_600_000;

export interface Test extends AppTest<unknown> {
  readonly name: string;
  readonly calls: number;
  readonly ignore?: readonly string[];
}

type Rules = Pick<AppTest<unknown>, 'always' | 'eventually' | 'model'>;

export function hasRules({ always, eventually, model }: Rules): boolean {
  return (always ?? eventually ?? model) !== undefined;
}

/** Whether its rounds are compared with their serial orders. */
export function isCompared(test: Test): boolean {
  return !hasRules(test) && isLasting(test);
}

/** Whether a round of this test can still be read and judged long after it began. */
export function isLasting({ read, expires }: Test): boolean {
  return read !== undefined && expires !== true;
}

/** The names of the functions that a round calls after its setup. */
export function functionsOf({ actions, read }: Pick<Test, 'actions'> & { readonly read?: unknown }): readonly string[] {
  const names = Object.keys(actions);
  return read === undefined ? names : [...names, READ];
}

const callable = <F>() => z.custom<F>((value) => typeof value === 'function');
const name = z.string().min(1);
const names = z.union([z.array(name), name.transform((one) => [one])]);
const number = z.union([z.number(), name.transform(Number)]);
const port = number.pipe(z.int().min(1).max(65535));

const SETTINGS = z
  .object({
    service: names,
    port,
    headers: z.record(name, z.unknown()),
    login: callable<(api: AppApi) => unknown>(),
    connect: callable<(address: Endpoint) => unknown>(),
    outcome: callable<AppOutcome>(),
    outside: z.record(name, port),
    noErrors: z.boolean(),
    // A smaller number is probably meant as seconds.
    settleMs: number.pipe(z.number().min(500)),
    leaseMs: number.pipe(z.literal(0).or(z.number().min(500).max(MAX_LEASE_MS))),
    neverKill: names,
    alsoKill: names,
    leaveOut: names,
    alsoStart: names,
    internet: z.boolean(),
    onlyInCopy: z.boolean(),
    startEnv: z.record(name, z.union([z.string(), z.number().transform(String)])),
    startMs: number.pipe(z.number().min(500)),
    mayReach: names,
    needsPrivileges: z.boolean(),
    ignoredLogPatterns: LOG_PATTERN_FIELDS.ignoredLogPatterns,
  })
  .partial();

export const SETTING_ROWS: Readonly<Record<string, SettingRow>> = {
  service: {
    example: "'api'",
    meaning: 'The service that gets the requests, if faultline guesses wrong. It prints its choice.',
  },
  port: { example: '3000', meaning: 'The port on which the application answers.' },
  headers: {
    example: '{ authorization: `Bearer ${process.env.TOKEN}` }',
    meaning:
      'Headers for every request. `host` defaults to the host in `--at`, or else to `localhost`. Secrets are ' +
      'hidden in the output, but rules see them.',
  },
  login: {
    example: 'async (api) => ({ authorization: ... })',
    meaning: 'Runs first, and again if its session is lost. It returns headers, and its cookies are kept.',
  },
  outcome: {
    example: "({ status }, { method }) => (method === 'POST' && status === 200 ? 'refused' : undefined)",
    meaning: "Says what a response means if its status does not: `'ok'`, `'refused'` or `'unknown'`.",
  },
  outside: {
    example: '{ payments: 4000 }',
    meaning: 'The services that stand in for those of other companies, with their ports.',
  },
  connect: {
    example: '({ host, port }) => new Client(host, port)',
    meaning:
      'Returns a client that replaces `api`, for gRPC or a library. If a call throws, its outcome is unknown. ' +
      "If it certainly had no effect, throw `failed('code')`, imported from `faultline`.",
  },
  noErrors: { example: 'true', meaning: 'The default of that field for all tests.' },
  settleMs: {
    example: '30_000',
    meaning: 'How long to wait for `eventually` and for recovery. The wait grows while jobs are still being done.',
  },
  leaseMs: { example: '10_000', meaning: 'How long your longest lock or lease lasts. 0 means that you have none.' },
  neverKill: {
    example: "['cache']",
    meaning: 'Services that are not meant to survive a kill, such as one that keeps its data in memory.',
  },
  alsoKill: {
    example: "['broker']",
    meaning: 'Services to kill although faultline would spare them, such as a broker.',
  },
  leaveOut: { example: "['frontend']", meaning: 'Services that the copy of a compose project omits.' },
  alsoStart: {
    example: "['mailer']",
    meaning: 'Services that the copy starts even if the application does not seem to need them.',
  },
  internet: { example: 'true', meaning: 'Lets the copy reach the outside world.' },
  onlyInCopy: {
    example: 'true',
    meaning: 'Makes the file need `--yes-harm-it` without `--compose`, because its requests could reach existing data.',
  },
  startEnv: {
    example: "{ DB_PORT: '{db}' }",
    meaning:
      'Variables for the command of `--start` and for `prepare`. `{db}` stands for the port of that service in ' +
      'the copy.',
  },
  startMs: { example: '120_000', meaning: 'How long the command of `--start` may take to answer.' },
  mayReach: {
    example: "['localhost:4317', 'cache.sqlite']",
    meaning:
      'The servers and files [outside the run](../guide/data-and-secrets.md#what-clients-may-reach) that the ' +
      'tests and the command of `--start` may use.',
  },
  needsPrivileges: {
    example: 'true',
    meaning: 'Turns off the fence of `--start`, as `sudo` and macOS need. The command can then change your own data.',
  },
  ignoredLogPatterns: {
    example: "['memory limit reached', 'exit code 0']",
    meaning: 'The last words, exit codes or signals with which a service exits by design. Such an exit is no finding.',
  },
} satisfies Record<keyof typeof SETTINGS.shape, SettingRow>;

const rule = callable<NonNullable<Test['always']>>();
const TEST = z.object({
  setup: callable<NonNullable<Test['setup']>>().optional(),
  actions: z.record(name, callable<Test['actions'][string]>()).refine((actions) => Object.keys(actions).length > 0),
  read: callable<NonNullable<Test['read']>>().optional(),
  always: rule.optional(),
  eventually: rule.optional(),
  sometimes: rule.optional(),
  model: callable<NonNullable<Test['model']>>()
    .refine((model) => isRecord(model.prototype))
    .optional(),
  ignore: names.optional(),
  noErrors: z.boolean().optional(),
  retry: z.boolean().optional(),
  calls: z.int().min(2).max(MAX_CALLS).default(USUAL_CALLS),
  expires: z.boolean().optional(),
});

const FIELD_EXAMPLES: Readonly<Record<string, string>> = {
  setup: '(api, id) => api.put(`/products/${id}`, { stock: 3 })',
  actions: '{ buy: (api, id) => api.post(`/products/${id}/buy`) }',
  read: '(api, id) => api.get(`/products/${id}`)',
  always: '(product) => product.sold <= 3',
  eventually: '(orders) => orders.every((order) => order.shipped)',
  sometimes: '(product) => product.stock === 0',
  model: 'class { total = 0; charge(n) { this.total += n; } read() { return this.total; } }',
  ignore: "['version', 'items[].position']",
  noErrors: 'true',
  retry: 'true',
  calls: `32, which may be at most ${MAX_CALLS}`,
  expires: 'true',
} satisfies Record<keyof typeof TEST.shape, string>;

export interface AppFile extends z.infer<typeof SETTINGS>, Commands {
  readonly path: string;
  /** The tests of the run. */
  readonly tests: readonly Test[];
}

/** Throws a usage error that says what to change. `chosen` are the names in `--tests`. */
export function readAppFile(path: string, module: Exports, chosen?: readonly string[]): AppFile {
  const exports = membersOf(module);
  const settings = settingsOf(exports);
  const all = testsOf(exports);
  const names = chosen === undefined ? Object.keys(all) : [...new Set(chosen)];
  const tests = names.map((one) => testOf(one, lookUp('test', one, all), settings.noErrors));
  refuseTooManyNames(tests);
  const retrying = tests.find(({ retry }) => retry);
  if (settings.connect !== undefined && retrying !== undefined)
    throw mistake(
      `${retrying.name}: retry repeats the requests of api, which connect replaces`,
      'Remove retry, and let the action or its client repeat the request.',
    );
  return { path, ...settings, ...commandsOf(exports), tests };
}

/** A history has room for a limited number of names. Otherwise the run would fail only after its load. */
function refuseTooManyNames(tests: readonly Test[]): void {
  const names = new Set(tests.flatMap(functionsOf));
  if (tests.some(({ setup }) => setup !== undefined)) names.add(SETUP);
  if (names.size <= MAX_NAMES) return;
  throw mistake(
    `its functions have ${names.size} different names, but a run can record only ${MAX_NAMES}`,
    'Choose some tests with --tests, or use the same names in several tests.',
  );
}

function settingsOf(exports: Exports): z.infer<typeof SETTINGS> {
  for (const [key, value] of Object.entries(exports)) {
    const meant = settingMeantBy(key, value);
    if (meant !== undefined && !(meant in exports))
      throw mistake(`the export ${key} means nothing. Did you mean ${meant}?`, 'Rename it, or do not export it.');
  }
  const parsed = SETTINGS.safeParse(exports);
  if (parsed.success) return parsed.data;
  const setting = String(parsed.error.issues[0]?.path[0]);
  const hint = `Write it like this: export const ${setting} = ${SETTING_ROWS[setting]?.example};`;
  throw mistake(`${setting} cannot be ${show(exports[setting])}`, hint);
}

/** The setting of which an export seems to be a misspelling. */
function settingMeantBy(key: string, value: unknown): string | undefined {
  const known = Object.keys({ ...SETTING_ROWS, ...COMMAND_EXAMPLES });
  if (key === 'tests' || known.includes(key)) return undefined;
  const nearest = nearestName(key, known);
  if (nearest === undefined) return undefined;
  const isClose = distance(key.toLowerCase(), nearest.toLowerCase()) <= 1;
  if (nearest in COMMAND_EXAMPLES) return isClose && typeof [value].flat()[0] === 'string' ? nearest : undefined;
  return nearest;
}

function testsOf({ tests }: Exports): Exports {
  if (!isRecord(tests) || Object.keys(tests).length === 0)
    throw mistake(
      'it exports no tests',
      'Write export const tests = { stock: { actions, read, always } }. faultline init app drafts such a file.',
    );
  if (Object.keys(tests).length > MAX_TESTS)
    throw mistake(`it has more than ${MAX_TESTS} tests`, 'Split it into several files.');
  return tests;
}

/** `noErrorsByDefault` is the export of that name. */
function testOf(testName: string, draft: unknown, noErrorsByDefault = false): Test {
  const wrong = (message: string, hint: string): Error => mistake(`${testName}: ${message}`, hint);
  const example = (field: string): string => `Write it like this: ${field}: ${FIELD_EXAMPLES[field]}`;
  if (!/^[^,]+$/.test(testName))
    throw mistake(`a test cannot be called ${show(testName)}`, 'Give it a name without commas.');
  if (!isRecord(draft))
    throw wrong(`a test cannot be ${show(draft)}`, 'Give each test a name: tests = { stock: { actions, ... } }');
  const fields = Object.keys(FIELD_EXAMPLES);
  const unknown = Object.keys(draft).find((field) => !fields.includes(field));
  if (unknown !== undefined)
    throw wrong(`a test has no field ${unknown}.${guess(unknown, fields)}`, `The fields are ${fields.join(', ')}.`);
  const parsed = TEST.safeParse(draft);
  if (!parsed.success) {
    const field = String(parsed.error.issues[0]?.path[0]);
    throw wrong(field in draft ? `${field} cannot be ${show(draft[field])}` : `it has no ${field}`, example(field));
  }

  const { actions, read, always, eventually, sometimes, model, calls, noErrors = noErrorsByDefault } = parsed.data;
  const reserved = [SETUP, READ].find((f) => f in actions);
  if (reserved !== undefined)
    throw wrong(`an action cannot be called ${reserved}`, `Move it out of actions. ${example(reserved)}`);
  const test = { ...defined(parsed.data), name: testName, actions, calls, noErrors };
  if (!hasRules(test) && read === undefined && !noErrors)
    throw wrong('it checks nothing', `Add read, or else model or noErrors. ${example('read')}`);
  if (!hasRules(test) && !isCompared(test) && !noErrors)
    throw wrong('data that expires cannot be compared with serial orders', `Add a rule. ${example('always')}`);
  if (test.ignore !== undefined && !isCompared(test))
    throw wrong('only a test without rules has fields to ignore', 'Remove ignore, or remove the rules.');
  if (isCompared(test) && Object.keys(actions).length > MAX_COMPARED_ACTIONS)
    throw wrong(`without rules, it may have at most ${MAX_COMPARED_ACTIONS} actions`, 'Split it into several tests.');
  if (read === undefined && (always ?? eventually ?? sometimes) !== undefined)
    throw wrong('its rules have no read to judge', example('read'));
  if (model !== undefined && /\bthis\.#/.test(String(model)))
    throw wrong('faultline cannot compare the private fields of a model', 'Remove the # from their names.');
  const methods = Object.getOwnPropertyNames(model?.prototype ?? {});
  const functions = functionsOf({ actions, read });
  const strays = methods.filter((method) => !functions.includes(method));
  for (const f of functions.filter((one) => !methods.includes(one))) {
    const typo = nearestName(f, strays);
    if (typo !== undefined) throw wrong(`the model has a method ${typo}, but none called ${f}`, 'Use the same names.');
  }
  return test;
}
