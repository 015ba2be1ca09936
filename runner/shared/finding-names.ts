/** Gives each finding a name that is the same in every run. Suites and --known refer to findings by these names. */
import type { Anomaly } from '../../src/plugin/checker.js';
import { withShortPanic } from './panics.js';
import { withRelativePaths } from './private-paths.js';

type Nameable = Pick<Anomaly, 'kind' | 'title' | 'code' | 'quote'>;

/** Stands for whatever differs between two occurrences of a log line. */
const BLANK = '#';
/** A long quote is cut at a place that depends on the length of its numbers, so its end is no part of its name. */
const MAX_NAME = 200;

/** These kinds are also common words in log lines. */
const KINDS_IN_LOGS = ['stuck', 'crash', 'fork', 'duplicate'];

/** A line of a source file may be all that tells two assertions apart. */
const SOURCE_LINE =
  /\.(?:[ch](?:pp|xx)?|cc|cs|go|rs|zig|java|kt|scala|clj|erl|exs?|py|rb|[cm]?[jt]s)(?::|"?,? line )\d+/;
const UUID = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/;
const HEXADECIMAL = /\b(?:0x[\da-f]+|(?=[a-f]*\d)[\da-f]{6,})\b/;
const DECIMAL = /(?:(?<![\w#])-)?\d+(?:[.:]\d+)*/;
const NUMBER = new RegExp(`(${SOURCE_LINE.source})|${UUID.source}|${HEXADECIMAL.source}|${DECIMAL.source}`, 'gi');
/** A word at either end of a quote that was shortened. */
const CUT_WORD = /^…\w*|\w*…$/g;

/** The title of a finding, or the log line that it quotes without what varies. `nodes` has all names of the nodes. */
export function nameOf({ kind, title, quote }: Nameable, nodes: readonly string[]): string {
  if (quote === undefined) return title ?? kind.replaceAll('-', ' ');
  const line = steadyPart(quote, nodes);
  return line.length > MAX_NAME ? `${line.slice(0, MAX_NAME)}…` : line;
}

/** Whether a user means this finding by a name: its kind, its title, its code, or some words of its log line. */
export function isNamed({ kind, title, code, quote }: Nameable, name: string, nodes: readonly string[] = []): boolean {
  if ([kind, title, code].some((each) => each !== undefined && asKind(each) === asKind(name))) return true;
  if (quote === undefined || KINDS_IN_LOGS.includes(asKind(name))) return false;
  const part = steadyPart(name, nodes);
  if (!/\p{L}/u.test(part)) return false;
  return asWholeWords(name).test(quote) || asWholeWords(part).test(steadyPart(quote, nodes));
}

function asKind(name: string): string {
  return name
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_]+/g, '-');
}

function steadyPart(line: string, nodes: readonly string[]): string {
  const longestFirst = nodes.toSorted((a, b) => b.length - a.length);
  const short = withShortPanic(withRelativePaths(line)).replace(CUT_WORD, '');
  return longestFirst
    .reduce((text, node) => text.replace(asWholeWords(node), BLANK), short)
    .replace(NUMBER, (_, sourceLine?: string) => sourceLine ?? BLANK)
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** Matches a text, but not from or to the middle of a word. */
function asWholeWords(text: string): RegExp {
  const literal = text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  const edge = '(?:(?<!\\w)|(?!\\w))';
  return new RegExp(edge + literal + edge, 'gi');
}
