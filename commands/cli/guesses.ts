/** What a user probably meant by a command, an option or an argument that faultline does not have. */
import { readFileSync, statSync } from 'node:fs';
import type { Command } from 'commander';
import { printable, shellWord } from '../../runner/shared/text.js';

/** Each command or option, with the words that people try for it. Misspellings are left to the parser. */
const GUESSES: Readonly<Record<string, string>> = {
  'faultline test': 'run start chaos fuzz',
  'faultline test --suite FILE': 'suite nightly',
  'faultline serve': 'report reports open show view browse ui dashboard',
  'faultline list': 'results runs history status',
  'faultline replay': 'rerun retry reproduce repro',
  'faultline check': 'verify analyze analyse',
  'faultline init': 'new create setup generate',
  'faultline clean': 'stop down prune',
  'faultline reference faults': 'faults nemeses',
  'faultline reference workloads': 'workloads',
  'faultline reference systems': 'systems',
  'faultline init github': 'ci workflow actions',
  '--version': 'version -v',
  '--verbose': '-v --debug',
  '--nemesis': '--faults --fault --chaos --failures --inject',
  '--time': '--duration --time-limit --timeout --seconds -t -d',
  '--cluster docker': 'docker --docker --containers',
  '--cluster sim': 'sim --sim --simulate --simulation',
  '--compose': '--file --docker-compose --compose-file -f',
  '--plugin': '--adapter',
  '--system': '--db --database',
  '--at': '--url --address --target --endpoint',
  '--nodes': '--node-count --replicas -n',
  '--concurrency': '--clients --threads --workers',
  '--runs': '--repeat --iterations --test-count --count',
  '--promise': '--consistency --isolation --model',
  '--results': '--output --out --out-dir --store',
  '--start': '--command --cmd',
};

/** What a file is for, by its name and its text. The first row that fits counts. */
const FILES: readonly (readonly [name: RegExp, text: RegExp, flag: string])[] = [
  [/\.(ya?ml|json|[mc]?[jt]s)$/, /^\W*entries"?:|\bdefineSuite\(/m, '--suite'],
  [/suite\.ya?ml$/, /^/, '--suite'],
  [/\.ya?ml$/, /^/, '--compose'],
  [/\.faultline\.[mc]?[jt]s$/, /^/, '--app'],
  [/\.[mc]?[jt]s$/, /\bexport const tests\b/, '--app'],
  [/\.[mc]?[jt]s$/, /\bdefine(System|Workload|Nemesis|Cluster|Database)\(/, '--plugin'],
  [/\.[mc]?[jt]s$/, /^/, '--client'],
];
const HISTORY_FILE = /\.(edn|ndjson|jsonl)$/;
/** A larger file is judged by its name alone. */
const MAX_BYTES = 2 ** 20;

/** The unknown command or option in an error of the parser, without a value after `=`. */
const UNKNOWN = /^error: unknown (?:command|option) '([^'=]*)/;

/** Puts a better suggestion into an error of the parser, if there is one. */
export function withGuess(message: string, code: string | undefined, command: Command): string {
  const isExcess = code === 'commander.excessArguments';
  const word = isExcess ? command.args[command.registeredArguments.length] : UNKNOWN.exec(message)?.[1];
  if (word === undefined) return message;
  // The parser repeats excess arguments, which may hold a password.
  const [problem = message, ofParser] = (isExcess ? message.replace(/(?<=but got \d+):.*/s, '.') : message).split('\n');
  const meant = meantBy(word, command);
  if (meant !== undefined) return `${problem}\n(Did you mean ${meant}?)`;
  if (isExcess) return problem;
  const lacksCommand = command.parent === null && word.startsWith('-') && ofParser === undefined;
  return lacksCommand ? `${problem}\n(Options need a command, as in faultline test --compose FILE.)` : message;
}

/** The command, or the option of this command, that a word stands for. */
export function meantBy(word: string, command: Command): string | undefined {
  const isProgram = command.parent === null;
  const hasOption = (words: string): boolean => command.options.some(({ long }) => long === words.split(' ')[0]);
  const isWithin = (words: string): boolean => isProgram || words.startsWith(`faultline ${command.name()} `);
  const fits = (words: string): boolean => (words.startsWith('-') ? hasOption(words) : isWithin(words));
  const listed = Object.keys(GUESSES).find((words) => fits(words) && GUESSES[words]?.split(' ').includes(word));
  if (listed !== undefined || word.startsWith('-')) return listed;
  if (HISTORY_FILE.test(word)) return `faultline check ${shown(word)}`;
  const option = optionFor(word);
  if (option === undefined || hasOption(option)) return option;
  return isProgram && !option.startsWith('--results') ? `faultline test ${option}` : undefined;
}

/** The option that takes this argument. An address is not repeated, because it may hold a password. */
function optionFor(word: string): string | undefined {
  if (/^\w+:\/\/|^[\w.-]+:\d+$/.test(word)) return '--at ADDRESS';
  if (/(^|\/)results\/?$/.test(word)) return `--results ${shown(word)}`;
  const flag = FILES.find(([name, text]) => name.test(word) && text.test(textOf(word)))?.[2];
  return flag && `${flag} ${shown(word)}`;
}

function textOf(path: string): string {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= MAX_BYTES ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}

const shown = (path: string): string => shellWord(printable(path));
