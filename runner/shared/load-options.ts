import { existsSync } from 'node:fs';
import { FaultlineError } from '../../src/errors.js';
import {
  optionKey,
  optionVariable,
  usageError,
  type OptionSpec,
  type OptionTable,
  type OptionValues,
} from '../../src/options/option-spec.js';
import { readTextFile } from '../../src/text-file.js';
import { lineAt, parseJsonFile } from './json-file.js';
import { unknownName } from './suggest.js';

/** The file that is read from the working directory, if present, when --config is not set. */
export const DEFAULT_CONFIG_FILE = 'faultline.json';

export interface OptionSources {
  /** Raw command-line values by option key. */
  readonly flags: Readonly<Record<string, unknown>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Path of the configuration file. Defaults to faultline.json, if present. */
  readonly configFile?: string;
}

/** A source of options. Returns an option's value and a label for error messages, or undefined if it is not set. */
export type OptionLayer = (
  spec: OptionSpec<unknown>,
) => { readonly value: unknown; readonly source: string } | undefined;

/**
 * Reads the options of a table from flags, the environment and the configuration file, in that order of precedence.
 * Throws a usage error that names the offending flag, variable, or file and key.
 */
export function loadOptions<T extends OptionTable>(table: T, sources: OptionSources): OptionValues<T> {
  return layeredOptions(table, [...commandLineLayers(sources), fileLayer(table, sources.configFile)]);
}

/** Reads the options of a command that has only flags. Throws FaultlineError (usage) that names the flag. */
export function parseFlags<T extends OptionTable>(table: T, flags: Readonly<Record<string, unknown>>): OptionValues<T> {
  return layeredOptions(table, commandLineLayers({ flags, environment: {} }));
}

/** Reads each option from the first layer that sets it. Errors from its parser propagate. */
export function layeredOptions<T extends OptionTable>(table: T, layers: readonly OptionLayer[]): OptionValues<T> {
  return Object.fromEntries(
    Object.entries(table).map(([name, spec]) => [name, optionValue(spec, layers)]),
  ) as OptionValues<T>;
}

/** Returns the layers for flags and environment variables, in that order of precedence. */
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
 * Returns the layer for a configuration file (by default faultline.json, if present). Throws a usage error if the file
 * is invalid.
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
    if (setting !== undefined) return spec.parse(optionText(setting.value, spec.separator), setting.source);
    if (spec.replacedBy?.some((flag) => layer({ ...spec, flag }) !== undefined) === true) break;
  }
  return undefined;
}

/** Converts a value to command-line syntax. By default, lists and objects are joined with commas. */
export function optionText(value: unknown, separator = ','): string {
  if (Array.isArray(value)) return value.map(String).join(separator);
  return typeof value === 'object' && value !== null
    ? Object.entries(value)
        .map(([key, field]) => `${key}=${String(field)}`)
        .join(',')
    : String(value);
}

/** A parsed configuration file. */
export interface ConfigFile {
  readonly path: string;
  readonly values: Readonly<Record<string, string | number | boolean | readonly (string | number)[]>>;
}

/** Reads a configuration file. Throws a usage error if it is unreadable or invalid. */
export function readConfigFile(path: string | undefined): ConfigFile {
  const name = path ?? DEFAULT_CONFIG_FILE;
  if (path === undefined && !existsSync(name)) return { path: name, values: {} };
  const source = readTextFile(name, {
    label: 'cannot read the configuration file ',
    code: 'bad-config',
    hint: 'Point --config to a JSON file with options.',
  });
  return { path: name, values: parseConfig(name, source) };
}

/** Validates without zod, which would slow the start of every command. */
function parseConfig(name: string, source: string): ConfigFile['values'] {
  const hint = 'Write an object of options, e.g. {"nodes": 3, "time": "10s"}.';
  const refusal = (message: string) => new FaultlineError('bad-config', `${name}: ${message}`, { kind: 'usage', hint });
  const json = parseJsonFile(name, source, 'bad-config', hint);
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw refusal('expected a JSON object');
  const isItem = (value: unknown): boolean => typeof value === 'string' || Number.isFinite(value);
  for (const [key, value] of Object.entries(json)) {
    if (typeof value === 'boolean' || [value].flat().every(isItem)) continue;
    throw refusal(`${key}: expected a string, a number, true, false, or a list of strings and numbers`);
  }
  refuseRepeatedKeys(name, source);
  return json as ConfigFile['values'];
}

/** JSON.parse silently keeps the last of two equal keys. */
function refuseRepeatedKeys(name: string, source: string): void {
  const seen = new Set<string>();
  for (const { 1: key = '', 2: colon, index } of source.matchAll(/("(?:[^"\\]|\\.)*")(\s*:)?/g)) {
    if (colon === undefined) continue;
    if (seen.has(key))
      throw new FaultlineError('bad-config', `${name}:${lineAt(source, index)}: the key ${key} occurs twice`, {
        kind: 'usage',
        hint: 'Remove one of them. For several values, write a list.',
      });
    seen.add(key);
  }
}
