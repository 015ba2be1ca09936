/** Decides which variables lead the application to the copy. It starts nothing, and connects to nothing. */
import { orList, simpleCommandsIn, type Word } from '../../src/internal.js';
import { LOOPBACK } from '../local/relay/net.js';
import type { Door } from './doors.js';
import { refusal } from './refusal.js';
import { HOST_VARIABLE, Rewriter, type Rewriting, type Stranger } from './rewriter.js';
import { byName, explicitSettings, isUsersOwn, type Setting, type Variables } from './variables.js';

/** Braces after a host or a keyword, or with the number of a port. Others may belong to a template. */
const PLACEHOLDER = /(?<=(?:localhost|127\.0\.0\.1|:\/\/[^\s/]+):|\bport=)\{[\w.-]+(:\d+)?\}|^\{[\w.-]+:\d{4,5}\}$/gi;
const PORT_VARIABLE = /(^|_|PG)PORT$/;

/**
 * Returns the variables to set, with the placeholders of doors. `all` are in the order of `settingsFor`, and `explicit`
 * is the export `startEnv`. Throws a usage error if the application would get the address of another database.
 */
export function redirect(all: readonly Setting[], doors: readonly Door[], explicit: Variables = {}): Variables {
  refuseUnknownPlaceholders(explicit, doors);
  const usersOwn = all.filter(isUsersOwn);
  const effective = byName([...usersOwn, ...explicitSettings(explicit)]);
  const filled = [...effective.values()].filter(({ value }) => value !== '');
  const rewriter = new Rewriter(doors, byName(filled));
  const rewritten: Record<string, string> = {};
  for (const setting of filled) {
    const { changes, strangers } = rewriter.rewrite(setting);
    if (strangers[0] !== undefined) throw strangerRefusal(strangers[0], doors);
    Object.assign(rewritten, changes);
  }
  const usual = Object.entries(usualVariables(doors)).filter(([name]) => !effective.has(name));
  return { ...Object.fromEntries(usual), ...explicit, ...rewritten };
}

/**
 * Points the addresses in a command line at the copy. `settings` are those that the command inherits. Throws a usage
 * error if an address is that of another database.
 */
export function redirectCommand(
  line: string,
  source: string,
  doors: readonly Door[],
  settings: readonly Setting[] = [],
): string {
  const value = redirectAssignments(line, source, doors, settings);
  const setting = { name: 'a command', value, source };
  return changesInCommand(new Rewriter(doors, new Map()).rewriteText(setting))[setting.name] ?? value;
}

/** Rewrites the hosts and ports in words such as `DB_PORT=5432`. */
function redirectAssignments(line: string, source: string, doors: readonly Door[], settings: readonly Setting[]) {
  const commands = simpleCommandsIn(line).map((words) => words.flatMap((word) => assignmentIn(word, source) ?? []));
  const all = commands.flat();
  const inheritedPorts = settings.filter(({ name, value }) => name.endsWith('PORT') && value !== '');
  const edits = new Map<Setting, Variables>();
  for (const command of commands) {
    const effective = byName([...inheritedPorts, ...all, ...command]);
    const rewriter = new Rewriter(doors, effective);
    for (const assignment of command) {
      for (const [name, value] of Object.entries(changesInCommand(rewriter.rewrite(assignment)))) {
        // A port that the line does not set yet is added beside its host.
        const place = all.find((one) => one === effective.get(name)) ?? assignment;
        edits.set(place, { ...edits.get(place), [name]: value });
      }
    }
  }
  return all.reduceRight((text, assignment) => {
    const words = Object.entries(edits.get(assignment) ?? {}).map(([name, value]) => `${name}=${value}`);
    return words.length === 0 ? text : text.slice(0, assignment.index) + words.join(' ') + text.slice(assignment.end);
  }, line);
}

function assignmentIn({ text, index, end }: Word, source: string) {
  const [, name, value = ''] = /^(\w+)=([^]+)/.exec(text) ?? [];
  if (name === undefined) return undefined;
  const isPort = name.endsWith('PORT') && /^(\d+$|\$)/.test(value);
  const isHost = HOST_VARIABLE.test(name) && /^([\w./-]+|::1)$/.test(value);
  return isPort || isHost ? { name, value, source, isExplicit: true, index, end } : undefined;
}

function changesInCommand({ changes, strangers: [stranger] }: Rewriting): Variables {
  if (stranger === undefined) return changes;
  throw refusal(describeStranger(stranger), 'Let the command read the address from a variable, such as $DATABASE_URL.');
}

/** A variable that could mean several services is left out. */
function usualVariables(doors: readonly Door[]): Variables {
  const all = doors.flatMap((door) => Object.entries(door.usualVariables));
  return Object.fromEntries(all.filter(([name]) => all.filter(([other]) => other === name).length === 1));
}

/** The braces in a variable that stand where a port belongs. */
export function placeholdersIn(name: string, value: string): readonly string[] {
  if (PORT_VARIABLE.test(name) && /^\{[\w.:-]+\}$/.test(value)) return [value];
  return value.match(PLACEHOLDER) ?? [];
}

function refuseUnknownPlaceholders(explicit: Variables, doors: readonly Door[]): void {
  const known = doors.map(({ placeholder }) => placeholder);
  for (const [name, value] of Object.entries(explicit)) {
    const unknown = placeholdersIn(name, value).find((placeholder) => !known.includes(placeholder));
    if (unknown !== undefined)
      throw refusal(`startEnv: ${name} has ${unknown}, which is no port of the copy`, `Use ${orList(known)}.`);
  }
}

function describeStranger({ setting, host, port }: Stranger): string {
  return `--start: ${setting.name} in ${setting.source} names a database at ${host}:${port}, which is not in the copy`;
}

function strangerRefusal(stranger: Stranger, doors: readonly Door[]): Error {
  const { name } = stranger.setting;
  const refused = 'Nothing was started, because the tests might write to that database.';
  const { placeholder } = doors.find(({ product }) => stranger.products.some((one) => one === product)) ?? {};
  if (placeholder === undefined)
    return refusal(
      describeStranger(stranger),
      `${refused} Add such a service to the compose file. If the application does not need it, add to the test file:` +
        `\n  export const startEnv = { ${name}: '' };`,
    );
  const address = name.endsWith('PORT') ? placeholder : `...@${LOOPBACK}:${placeholder}/...`;
  const example = HOST_VARIABLE.test(name)
    ? `${name}: '${LOOPBACK}', ${name.replace(HOST_VARIABLE, '$1PORT')}: '${placeholder}'`
    : `${name}: '${address}'`;
  return refusal(
    describeStranger(stranger),
    `${refused} Give the variable another value in the test file, where ${placeholder} stands for a port of the ` +
      `copy:\n  export const startEnv = { ${example} };`,
  );
}
