import { andList, isSecretName } from '../../../../src/internal.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, QUOTE_IT, textOf, valuesIn, type Entry } from './env-file.js';
import { shown } from './errors.js';
import type { Blank } from './project.js';
import { isPartOfPassword, type Inputs, type Variable } from './variables.js';

const SHOWN_NAMES = 6;
const UNSET_WARNING = /The \\?"(\w+)\\?" variable is not set/g;
/** The key at the start of a line of YAML, also in a list such as `- NAME=value`. */
const LEADING_KEY = /^[\s"'-]*([\w.]+)[:=]/;

/** A setting in an env file or a line of a compose file, and how to write a plain `$` there. */
interface Place extends Pick<Entry, 'line' | 'key' | 'value' | 'isExpanded'> {
  readonly path: string;
  readonly remedy: string;
}

/** The variables that leave a gap in a project. `warnings` is what Compose printed while it read the project. */
export function blanksOf(inputs: Inputs, warnings: string, env: Environment): Blank[] {
  const unset = new Set([...warnings.matchAll(UNSET_WARNING)].map(([, name = '']) => name));
  // If a value is empty only because of a variable in it, that variable is the gap.
  const values: Environment = { ...Object.fromEntries(valuesIn(inputs.envFiles[0]?.path ?? '')), ...env };
  // Compose is silent about an empty value, which is what CI passes for a secret that does not exist.
  const isEmptySecret = ({ name, isSecret, hasDefault }: Variable): boolean => isSecret && !hasDefault && !values[name];
  const known = inputs.variables.filter((variable) => unset.has(variable.name) || isEmptySecret(variable));
  const others = [...unset].filter((name) => !known.some((variable) => variable.name === name));
  const places = placesIn(inputs);
  return [
    ...known.map(({ name, isSecret, services }) => ({ name, isSecret, services })),
    ...others.flatMap((name) => unlistedBlank(name, places, inputs) ?? []),
  ];
}

function placesIn({ files, envFiles }: Inputs): Place[] {
  const inEnvFiles = envFiles.flatMap(({ path }) =>
    entriesIn(textOf(path)).map((entry) => ({ ...entry, path, remedy: QUOTE_IT })),
  );
  const inComposeFiles = files.flatMap((path) => {
    const lines = textOf(path).split('\n');
    return lines.map((value, i) => ({
      path,
      line: i + 1,
      key: LEADING_KEY.exec(value)?.[1] ?? 'an argument',
      value,
      isExpanded: !value.trimStart().startsWith('#'),
      remedy: 'Write $$ for a dollar sign.',
    }));
  });
  return [...inEnvFiles, ...inComposeFiles];
}

/** Describes a name that only Compose has noticed. It may be the rest of a password, which must not be printed. */
function unlistedBlank(name: string, places: readonly Place[], { variables }: Inputs): Blank | undefined {
  const reference = new RegExp(`\\$\\{?${name}\\b`);
  const place = places.find(({ value, isExpanded }) => isExpanded && reference.test(value));
  if (place === undefined) return undefined;
  const { path, line, key, value, remedy } = place;
  const services = variables.find((variable) => variable.name === key)?.services ?? [];
  const index = value.search(reference);
  const isInBraces = value[index + 1] === '{';
  const before = isSecretName(key) ? value[index - 1] : value[index - 1]?.replace(/\W/, ' ');
  if (isInBraces || !isPartOfPassword(name, before)) return { name, isSecret: isSecretName(name), services };
  const mistake = `Compose takes a $ in ${key} for an unset variable, and drops the word after it`;
  return { name: key, isSecret: true, services, sentence: `${shown(path)}, line ${line}: ${mistake}. ${remedy}` };
}

/** Names the gaps in these services, or returns undefined if they have none. */
export function describeBlanks(blanks: readonly Blank[] = [], isStarted: (service: string) => boolean = () => true) {
  const relevant = blanks.filter(({ services }) => services.length === 0 || services.some(isStarted));
  const names = relevant
    .filter(({ sentence }) => sentence === undefined)
    .sort((a, b) => Number(b.isSecret) - Number(a.isSecret))
    .map(({ name }) => name);
  const [verb, them] = names.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const sentences = new Set(relevant.flatMap(({ sentence }) => sentence ?? []));
  const remedy = `Set ${them} in the environment or in .env.`;
  const first = `${andList(names, SHOWN_NAMES)} ${verb} not set, so Compose leaves ${them} empty. ${remedy}`;
  return [...(names.length === 0 ? [] : [first]), ...sentences].join(' ') || undefined;
}
