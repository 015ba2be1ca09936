import { readFileSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../src/errors.js';
import {
  optionKey,
  optionVariable,
  usageError,
  type OptionSpec,
  type OptionTable,
  type OptionValues,
} from '../../src/options/option-spec.js';
import { unknownName } from './suggest.js';

/** The file that is read from the working directory if there is one and --config names none. */
export const DEFAULT_CONFIG_FILE = 'faultline.json';

export interface OptionSources {
  /** Texts by option key, as the command line gave them. */
  readonly flags: Readonly<Record<string, unknown>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** A configuration file's path, or undefined to take faultline.json if it is there. */
  readonly configFile?: string;
}

/**
 * One place that options come from: what it says of an option, and the words that name the spot in an error. Undefined:
 * nothing.
 */
export type OptionLayer = (
  spec: OptionSpec<unknown>,
) => { readonly value: unknown; readonly source: string } | undefined;

/**
 * Reads the options of a table: flags over environment over file over defaults.
 * Throws FaultlineError (usage) that names the flag, the variable or the file and key at fault.
 */
export function loadOptions<T extends OptionTable>(table: T, sources: OptionSources): OptionValues<T> {
  return layeredOptions(table, [...commandLineLayers(sources), fileLayer(table, sources.configFile)]);
}

/** Reads the options of a command that has only flags. Throws FaultlineError (usage) that names the flag. */
export function parseFlags<T extends OptionTable>(table: T, flags: Readonly<Record<string, unknown>>): OptionValues<T> {
  return layeredOptions(table, commandLineLayers({ flags, environment: {} }));
}

/** Each option from the first layer that has it. Throws what the option's parser throws. */
export function layeredOptions<T extends OptionTable>(table: T, layers: readonly OptionLayer[]): OptionValues<T> {
  return Object.fromEntries(
    Object.entries(table).map(([name, spec]) => [name, optionValue(spec, layers)]),
  ) as OptionValues<T>;
}

/** What the user gives at the call: flags over environment. */
export function commandLineLayers({
  flags,
  environment,
}: Pick<OptionSources, 'flags' | 'environment'>): readonly OptionLayer[] {
  return [
    (spec) => layered(flags[optionKey(spec)], spec.flag.replace(/^-\w, /, '').split(' ')[0] ?? spec.flag),
    (spec) => layered(environment[optionVariable(spec)], optionVariable(spec)),
  ];
}

/**
 * A configuration file; undefined: faultline.json, if it is there. Throws FaultlineError (usage) for one that is not
 * understood.
 */
export function fileLayer(table: OptionTable, path: string | undefined): OptionLayer {
  const file = readConfigFile(path);
  const known = Object.values(table).map(optionKey);
  for (const key of Object.keys(file.values)) {
    if (known.includes(key)) continue;
    const { message, hint } = unknownName('option', key, known);
    throw usageError(`${file.path}: ${message}`, hint);
  }
  return (spec) => layered(file.values[optionKey(spec)], `${file.path}: ${optionKey(spec)}`);
}

function layered(value: unknown, source: string): ReturnType<OptionLayer> {
  return value === undefined ? undefined : { value, source };
}

function optionValue(spec: OptionSpec<unknown>, layers: readonly OptionLayer[]): unknown {
  for (const layer of layers) {
    const setting = layer(spec);
    if (setting !== undefined) return spec.parse(optionText(setting.value), setting.source);
  }
  return undefined;
}

/** The text of an option as the command line would give it: lists and objects are joined by commas. */
export function optionText(value: unknown): string {
  if (Array.isArray(value)) return value.map(String).join(',');
  return typeof value === 'object' && value !== null
    ? Object.entries(value)
        .map(([key, field]) => `${key}=${String(field)}`)
        .join(',')
    : String(value);
}

/** A configuration file, read. */
export interface ConfigFile {
  readonly path: string;
  readonly values: Readonly<Record<string, string | number | boolean | readonly (string | number)[]>>;
}

/** What a configuration file says, by option. Throws FaultlineError (usage) for one that is not understood. */
export function readConfigFile(path: string | undefined): ConfigFile {
  const name = path ?? DEFAULT_CONFIG_FILE;
  let source: string;
  try {
    source = readFileSync(name, 'utf8');
  } catch (error) {
    if (path === undefined && (error as NodeJS.ErrnoException).code === 'ENOENT') return { path: name, values: {} };
    throw new FaultlineError('bad-config', `cannot read the configuration file ${name}: ${messageOf(error)}`, {
      kind: 'usage',
      hint: 'Point --config to a readable JSON file.',
    });
  }
  return { path: name, values: parseConfig(name, source) };
}

/** Validates without zod, which would slow the start of every command. */
function parseConfig(name: string, source: string): ConfigFile['values'] {
  const hint = 'Write an object of options, e.g. {"nodes": 3, "time": "10s"}.';
  const refusal = (message: string) => new FaultlineError('bad-config', `${name}: ${message}`, { kind: 'usage', hint });
  let json: unknown;
  try {
    json = JSON.parse(source);
  } catch (error) {
    throw refusal(`not JSON: ${messageOf(error)}`);
  }
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw refusal('expected a JSON object');
  const isItem = (value: unknown): boolean => typeof value === 'string' || Number.isFinite(value);
  for (const [key, value] of Object.entries(json)) {
    if (typeof value === 'boolean' || [value].flat().every(isItem)) continue;
    throw refusal(`${key}: expected a string, a number, true, false, or a list of strings and numbers`);
  }
  return json as ConfigFile['values'];
}
