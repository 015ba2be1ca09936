/** Reads the exports `prepare` and `command` of a test file. */
import type { Deployment, ServiceCommand } from '../src/control/deployment.js';
import { isRecord } from '../src/history/is-record.js';
import { callsEngine, wordsIn, type Word } from '../src/control/shell-words.js';
import { shellWord } from '../src/text.js';
import type { Exports } from '../targets/client-file/members.js';
import { mistake, show } from '../targets/client-file/mistake.js';

export type Commands = Pick<Deployment, 'prepare' | 'command'>;
type Setting = keyof Commands;

export const COMMAND_EXAMPLES: Readonly<Record<Setting, string>> = {
  prepare: "'npm run migrate', or a list of commands, or { web: 'npm run migrate' }",
  command: "'npm start', or { web: 'npm start' }",
};

/** The prompt that a README may show before a command. */
const PROMPT = /^\$ /;
const LINE_CONTINUATION = /\\\r?\n/g;
const COMPOSE = /^(?:sudo )?(?:docker|podman)[ -]compose\s/;
/** Separates commands that begin with a call of the engine. */
const NEXT_CALL = /\s*(?:&&|;|\n)\s*(?=(?:sudo )?(?:docker|podman)\b)/;
/** The options of Compose, and of its `run` and `exec`, that take a value. */
const WITH_VALUE = {
  compose: /^(-[fp]|--(file|project-name|project-directory|profile|env-file|ansi|progress))$/,
  run: /^(-[euwpl]|--(env|user|workdir|entrypoint|name|publish|label|index|pull))$/,
};
/** The options of `run` and `exec` that mean nothing in a copy. */
const IGNORED = /^(-[diTtqPpl]+|--(rm|build|no-deps|no-tty|tty|interactive|detach|name|publish|label|index|pull))$/i;
const ALSO_IGNORED = /^--(service-ports|use-aliases|remove-orphans|quiet(-\w+)?)$/;

/** Throws a usage error that says what to write. */
export function commandsOf(exports: Exports): Commands {
  const prepare = entriesOf('prepare', exports).flatMap(([service, value]) =>
    [value].flat().flatMap((one) => commandsIn('prepare', one, service)),
  );
  const command = entriesOf('command', exports).flatMap(([service, value]) => commandsIn('command', value, service));
  return { ...(prepare.length > 0 && { prepare }), ...(command.length > 0 && { command }) };
}

/** A function with the name of a setting is taken for a helper. If the file never uses it, it was meant otherwise. */
export function refuseUnusedFunctions(exports: Exports, source: string): void {
  for (const setting of ['prepare', 'command'] as const) {
    const uses = source.match(RegExp(`\\b${setting}\\b`, 'g')) ?? [];
    if (typeof exports[setting] === 'function' && uses.length === 1)
      throw mistake(`${setting} cannot be a function`, `${howToWrite(setting)} Requests belong in setup or login.`);
  }
}

/** What a setting says for each service. A function of that name is a helper of the file's own. */
function entriesOf(setting: Setting, exports: Exports): (readonly [string | undefined, unknown])[] {
  const value = exports[setting];
  if (value === undefined || typeof value === 'function') return [];
  return isRecord(value) ? Object.entries(value) : [[undefined, value]];
}

function commandsIn(setting: Setting, value: unknown, service: string | undefined): ServiceCommand[] {
  const text = lineOf(setting, value);
  if (COMPOSE.test(text)) return text.split(NEXT_CALL).map((call) => fromCompose(setting, call));
  refuseEngineCall(setting, text);
  return [{ ...(service !== undefined && { service }), line: text }];
}

/** A list is a program with its arguments, as in a compose file. */
function lineOf(setting: Setting, value: unknown): string {
  const isArgv = Array.isArray(value) && value.every((word) => typeof word === 'string');
  const text = isArgv ? value.map(shellWord).join(' ') : value;
  if (typeof text === 'string' && text.trim() !== '')
    return text.replace(LINE_CONTINUATION, ' ').trim().replace(PROMPT, '');
  throw mistake(`${setting} cannot be ${show(value)}`, howToWrite(setting));
}

function refuseEngineCall(setting: Setting, line: string): void {
  if (callsEngine(line)) throw notForCopy(setting, line);
}

/** Reads `docker compose run` or `docker compose exec`, which is never run as it stands. */
function fromCompose(setting: Setting, call: string): ServiceCommand {
  const rest = call.replace(COMPOSE, '');
  const words = wordsIn(rest);
  takeOptions(words, WITH_VALUE.compose);
  const verb = words.shift()?.text;
  if (!COMPOSE.test(call) || (verb !== 'run' && verb !== 'exec')) throw notForCopy(setting, call);
  const options = takeOptions(words, WITH_VALUE.run);
  const [service, program] = words;
  if (service === undefined) throw notForCopy(setting, call);
  const line = program === undefined ? '' : rest.slice(program.index);
  refuseEngineCall(setting, line);
  // `exec` bypasses the entry point of the image.
  const command: ServiceCommand = { service: service.text, line, ...(verb === 'exec' && { entrypoint: '' }) };
  return options.reduce((changed, [name, value]) => withOption(setting, changed, name, value), command);
}

/** Removes the leading options from `words`, and returns them with their values. */
function takeOptions(words: Word[], withValue: RegExp): (readonly [string, string])[] {
  const options: (readonly [string, string])[] = [];
  const take = (): string => words.shift()?.text ?? '';
  while (words[0]?.text.startsWith('-') === true) {
    const [name, attached] = splitAtEquals(take());
    options.push([name, attached ?? (withValue.test(name) ? take() : '')]);
  }
  return options;
}

function withOption(setting: Setting, command: ServiceCommand, name: string, value: string): ServiceCommand {
  if (name === '--entrypoint') return { ...command, entrypoint: value };
  if (name === '-u' || name === '--user') return { ...command, user: value };
  if (name === '-w' || name === '--workdir') return { ...command, workingDir: value };
  if (name === '-e' || name === '--env') {
    const [variable, text = process.env[variable] ?? ''] = splitAtEquals(value);
    return { ...command, env: { ...command.env, [variable]: text } };
  }
  if (IGNORED.test(name) || ALSO_IGNORED.test(name)) return command;
  throw mistake(
    `${setting} has the option ${name} of Docker Compose, which faultline does not know`,
    'Remove it, or put its setting into a second compose file: --compose FILE,OVERRIDE.',
  );
}

function splitAtEquals(text: string): [string, string?] {
  const at = text.indexOf('=');
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

function notForCopy(setting: Setting, line: string): Error {
  return mistake(
    `${setting} has ${show(line)}, which would act on your own containers`,
    `faultline builds and starts the copy itself. Name only what runs inside a service. ${howToWrite(setting)}`,
  );
}

const howToWrite = (setting: Setting): string =>
  `Write it like this: export const ${setting} = ${COMMAND_EXAMPLES[setting]}.`;
