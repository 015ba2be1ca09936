/** Finds the images that a Dockerfile takes from the engine or from a registry. */

type Variables = Readonly<Record<string, string | null | undefined>>;

export interface Stages {
  /** The values of the build's arguments. */
  readonly args?: Variables;
  /** The last stage that is built. */
  readonly target?: string | undefined;
}

const SYNTAX = /^((?:#\s*\w+\s*=.*\n)*#\s*syntax\s*=\s*)(\S+)/i;
/** An instruction with its continued lines, the comments among them, and the text of a here-document. */
const INSTRUCTION =
  /^[ \t]*(?=[a-z])(?:.*\\[ \t]*\r?\n(?:[ \t]*(?:#.*)?\r?\n)*)*(?:.*<<-?["']?([a-z_]\w*)[^]*?^\t*\1$|.*)/gim;
const CONTINUATION = /\\[ \t]*\r?\n(?:[ \t]*(?:#.*)?\r?\n)*/g;
const VARIABLE = /\$(\w+)|\$\{(\w+)(?::?([-+])((?:\$\{\w+\}|[^}])*))?\}/g;
const SOURCE_FLAG = /^(--from=|--mount=(?:.*,)?from=)([^,]+)/;

/** The images from which a build starts or copies, and the one that reads its Dockerfile. */
export function imagesIn(dockerfile: string, stages: Stages = {}): string[] {
  const images = new Set<string>();
  replaceImages(dockerfile, stages, (image) => void images.add(image));
  return [...images];
}

/** Returns the Dockerfile with other images, wherever `replace` returns one. */
export function replaceImages(
  dockerfile: string,
  { args = {}, target }: Stages,
  replace: (image: string) => string | undefined,
): string {
  const variables: Record<string, string> = {};
  /** The names of the stages so far. One without a name has its number. */
  const stages: string[] = [];
  const imageFor = (word: string): string => {
    const image = expand(word, variables);
    const isStage = image === 'scratch' || /^\d+$/.test(image) || stages.includes(image.toLowerCase());
    return isStage ? word : (replace(image || word) ?? word);
  };
  let isPastTarget = false;

  const rewrite = (instruction: string): string => {
    const [keyword = '', ...words] = instruction.replace(CONTINUATION, '').trim().split(/\s+/);
    const flags = words.slice(0, words.findIndex(isNoFlag));
    const [first = '', , name = String(stages.length)] = words.slice(flags.length);
    const is = (expected: string): boolean => keyword.toUpperCase() === expected;
    isPastTarget ||= is('FROM') && target !== undefined && stages.includes(target.toLowerCase());
    if (isPastTarget) return instruction;
    if (is('ARG') && stages.length === 0) for (const word of words) declare(word, variables, args);
    if (is('FROM')) {
      const image = imageFor(first);
      stages.push(name.toLowerCase());
      return image === first ? instruction : [keyword, ...words.with(flags.length, image)].join(' ');
    }
    const withImage = (flag: string): string =>
      flag.replace(SOURCE_FLAG, (_, start: string, source: string) => start + imageFor(source));
    return flags.reduce((text, flag) => text.replace(flag, withImage), instruction);
  };
  return dockerfile
    .replace(/^\uFEFF/, '')
    .replace(SYNTAX, (_, start: string, image: string) => start + imageFor(image))
    .replace(INSTRUCTION, rewrite);
}

const isNoFlag = (word: string): boolean => !word.startsWith('--');

/** Takes `NAME` or `NAME=default` from an ARG instruction. */
function declare(word: string, variables: Record<string, string>, args: Variables): void {
  const [name = '', ...fallback] = word.split('=');
  variables[name] = args[name] ?? expand(fallback.join('='), variables);
}

function expand(word: string, variables: Variables): string {
  const valueOf = (_: string, bare?: string, braced = '', operator?: string, other = ''): string => {
    const value = variables[bare ?? braced] ?? '';
    const takesOther = operator === (value === '' ? '-' : '+');
    return takesOther ? expand(other, variables) : value;
  };
  return word.replaceAll(/["']/g, '').replace(VARIABLE, valueOf);
}
