import { painter, type Style } from './style.js';
import { hangCommand, inert, printable, wrapLines } from './text.js';

/** The verdict and its summary, as shown at the end of a command. */
export interface Answer {
  readonly verdict: 'valid' | 'invalid' | 'stuck' | 'unknown';
  /** What happened, in at most 120 characters. */
  readonly sentence: string;
  /** How much was affected or tested, in short phrases: "8 of 8 keys affected", "887 operations". */
  readonly extent: readonly string[];
  /** The system and the load that the verdict is about. */
  readonly tested?: string | undefined;
  /** The likely cause, in one or two sentences. */
  readonly cause?: string | undefined;
  /** The calls around the finding that failed or have an unknown outcome. */
  readonly calls?: string | undefined;
  /** What to do next, in one or two sentences. */
  readonly advice?: string | undefined;
}

/** The mark, word and color of each verdict. Being stuck is a kind of invalid, with the same exit code. */
export const VERDICT_LOOKS: Readonly<Record<Answer['verdict'], { mark: string; word: string; style: Style }>> = {
  valid: { mark: '✓', word: 'VALID', style: 'green' },
  invalid: { mark: '✗', word: 'INVALID', style: 'red' },
  stuck: { mark: '✗', word: 'INVALID', style: 'red' },
  unknown: { mark: '?', word: 'UNKNOWN', style: 'yellow' },
};

/** A label of at most 8 characters, and a path or command. Either can be copied as it is printed. */
export type NextStep = readonly [label: string, target: string];

/** How text is laid out on the console. */
export interface Layout {
  readonly columns: number;
  readonly color: boolean;
}

const INDENT = 11;
const MAX_WIDTH = 110;
const MIN_WIDTH = 40;

/** The width to which console text is wrapped. */
export function textWidth(columns: number): number {
  return Math.max(MIN_WIDTH, Math.min(MAX_WIDTH, columns)) - 1;
}

/** The last lines of a command: the verdict, its sentence and what to do next. Ends in a newline. */
export function answerText(answer: Answer, steps: readonly NextStep[], { columns, color }: Layout): string {
  const paint = painter(color);
  const { mark, word, style } = VERDICT_LOOKS[answer.verdict];
  const label = (name: string): string => paint('dim', `  ${name}`.padEnd(INDENT));
  const blank = ' '.repeat(INDENT);
  const paragraph = (head: string, text = ''): readonly string[] =>
    wrapLines(text, textWidth(columns) - INDENT).map((line, i) => (i === 0 ? head : blank) + line);
  const copyable = (target: string): string =>
    /(^|[ /])faultline /.test(target) ? hangCommand(blank, target, columns).join('\n') : blank + target;
  const lines = [
    ...paragraph(paint('bold', paint(style, `${mark} ${word}`.padEnd(INDENT))), answer.sentence),
    ...packed(answer.extent, textWidth(columns) - INDENT).flatMap((line) => paragraph(blank, line)),
    '',
    ...paragraph(label('tested'), answer.tested),
    ...paragraph(label('cause'), answer.cause),
    ...paragraph(label('calls'), answer.calls),
    ...paragraph(label('next'), answer.advice),
    ...steps.map(([name, target]) => label(name) + copyable(printable(target)).slice(INDENT)),
  ];
  return `${inert(lines.join('\n')).trimEnd()}\n`;
}

/** Joins phrases into lines, and breaks only between them. */
function packed(phrases: readonly string[], width: number): readonly string[] {
  return phrases.reduce<readonly string[]>((lines, phrase) => {
    const joined = `${lines.at(-1)} · ${phrase}`;
    return lines.length > 0 && joined.length <= width ? lines.with(-1, joined) : [...lines, phrase];
  }, []);
}
