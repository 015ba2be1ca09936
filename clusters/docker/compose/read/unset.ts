import { andList } from '../../../../src/internal.js';
import { isSecretName } from '../../../shared/secret-names.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, QUOTE_IT, textOf } from './env-file.js';
import { shown } from './errors.js';
import type { Blank } from './project.js';
import { isPartOfPassword, valuesOf, type Inputs } from './variables.js';

const SHOWN_NAMES = 6;

/** The variables that leave a gap in a project. `warnings` is what Compose printed while it read the project. */
export function blanksOf(inputs: Inputs, warnings: string, env: Environment): Blank[] {
  const { variables, files, envFiles } = inputs;
  const unset = new Set([...warnings.matchAll(/The \\?"(\w+)\\?" variable is not set/g)].map(([, name = '']) => name));
  const values = valuesOf(inputs, env);
  // Compose is silent about an empty value, which is what CI passes for a secret that does not exist.
  const named = variables.filter(
    ({ name, isSecret, hasDefault }) => unset.has(name) || (isSecret && !hasDefault && !values[name]),
  );
  const entries = [
    ...envFiles.flatMap(({ path }) => entriesIn(textOf(path)).map((entry) => ({ ...entry, path, remedy: QUOTE_IT }))),
    ...files.flatMap((path) =>
      textOf(path)
        .split('\n')
        .map((value, i) => {
          const key = /^[\s"'-]*([\w.]+)[:=]/.exec(value)?.[1] ?? 'an argument';
          return {
            path,
            line: i + 1,
            key,
            value,
            isExpanded: !/^\s*#/.test(value),
            remedy: 'Write $$ for a dollar sign.',
          };
        }),
    ),
  ];
  const others = [...unset].filter((name) => !named.some((variable) => variable.name === name));
  return [
    ...named.map(({ name, isSecret, services }) => ({ name, isSecret, services })),
    ...others.flatMap((name): Blank[] => {
      const reference = new RegExp(`\\$\\{?${name}\\b`);
      const entry = entries.find(({ value, isExpanded }) => isExpanded && reference.test(value));
      if (entry === undefined) return [];
      const { path, line, key, value, remedy } = entry;
      const services = variables.find((variable) => variable.name === key)?.services ?? [];
      const index = value.search(reference);
      const before = isSecretName(key) ? value[index - 1] : value[index - 1]?.replace(/\W/, ' ');
      if (value[index + 1] === '{' || !isPartOfPassword(name, before))
        return [{ name, isSecret: isSecretName(name), services }];
      const what = `Compose takes a $ in ${key} for an unset variable, and drops the word after it`;
      const sentence = `${shown(path)}, line ${line}: ${what}. ${remedy}`;
      return [{ name: key, isSecret: true, services, sentence }];
    }),
  ];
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
