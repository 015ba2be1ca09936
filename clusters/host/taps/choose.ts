/** Decides which settings of an application without a copy will lead through the proxy. It connects to nothing. */
import { andList, callsEngine, type Endpoint } from '../../../src/internal.js';
import { unreadable } from '../../shared/statements/dialects.js';
import type { Wish } from '../plan.js';
import { byName, ENVIRONMENT, type Variables } from '../variables.js';
import { doubtAbout } from './doubts.js';
import { EnvFiles } from './env-files.js';
import { mentionsIn, placedSettings, type Mention, type PlacedSetting } from './mentions.js';
import { withScripts } from './project.js';

const NO_DATABASE =
  'faultline can step only PostgreSQL, MySQL and Redis, and no variable in the environment, in .env or in startEnv ' +
  'names such a server';
/** The common databases whose statements the proxy cannot read, and how a setting names them. */
const UNREADABLE = { MongoDB: /^mongodb(\+srv)?:\/\//i, SQLite: /^(jdbc:)?sqlite\d?[:+]|\.sqlite3?$/i };

export interface Candidate extends Mention {
  readonly address: Endpoint;
}

export interface Choice {
  readonly candidates: readonly Candidate[];
  /** Why the others are left alone, in clauses that complete "because". */
  readonly obstacles: readonly string[];
}

type Start = Pick<Wish, 'line' | 'folder' | 'settings'>;

export function chooseSettings(start: Start, startEnv: Variables = {}): Choice {
  const settings = placedSettings(start.line, start.settings, startEnv);
  const mentions = mentionsIn(settings);
  const obstacles = new Set([...byName(settings).values()].flatMap(unreadableIn));
  if (mentions.length === 0 && obstacles.size === 0) obstacles.add(NO_DATABASE);
  const files = new EnvFiles(start, settings);
  const candidates: Candidate[] = [];
  for (const mention of mentions) {
    const [address] = mention.addresses;
    const doubt = doubtAbout(mention) ?? doubtAboutCommand(mention, start, settings) ?? doubtAboutFiles(mention, files);
    if (doubt !== undefined) obstacles.add(doubt);
    else if (address !== undefined) candidates.push({ ...mention, address });
  }
  return { candidates, obstacles: [...obstacles] };
}

function unreadableIn({ name, value }: PlacedSetting): readonly string[] {
  const databases = Object.entries(UNREADABLE).filter(([, pattern]) => pattern.test(value));
  return databases.map(([database]) => unreadable(database, name));
}

export function settingsOf({ setting, portSetting }: Mention): readonly PlacedSetting[] {
  return portSetting === undefined ? [setting] : [setting, portSetting];
}

function doubtAboutCommand(mention: Mention, { line, folder }: Start, all: readonly PlacedSetting[]) {
  const { setting, portName } = mention;
  const isQuotedInParts = ({ word, value }: PlacedSetting): boolean =>
    word !== undefined && !line.slice(word.index, word.end).includes(value);
  if (settingsOf(mention).some(isQuotedInParts)) return `${setting.name} has quotes or escapes inside its value`;
  if (portName === undefined) return undefined;
  const assignments = all.filter(({ name, word }) => word !== undefined && [setting.name, portName].includes(name));
  if (assignments.length > 2) return `--start sets ${setting.name} or ${portName} more than once`;
  // A compose file may publish the database at this port, and Compose would then replace the container.
  if (withScripts(line, folder).some(callsEngine)) return `--start calls Docker or Podman, which may read ${portName}`;
  return undefined;
}

function doubtAboutFiles(mention: Mention, files: EnvFiles): string | undefined {
  const isInFile = ({ source, word, isExplicit }: PlacedSetting): boolean =>
    source !== ENVIRONMENT && word === undefined && isExplicit !== true;
  const doubts = settingsOf(mention).map((setting) => (isInFile(setting) ? files.doubtAbout(setting) : undefined));
  return doubts.find(Boolean);
}

/** Tells the user which settings will change. It shows no values, which may have passwords. */
export function describeChoice({ candidates }: Choice): readonly string[] {
  const lines = candidates.map((candidate) => {
    const names = andList(settingsOf(candidate).map(({ name }) => name));
    return `  ${names}, for ${wordsOf(candidate.address)}`;
  });
  return lines.length === 0 ? [] : ['To see its statements, faultline points these at a proxy:', ...new Set(lines)];
}

export function wordsOf({ host, port }: Endpoint): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
