/** Reads the names of paths and fields as English words, and makes names for the file from them. */
import { capitalized } from '../../../src/text.js';

const MAX_NAME_LENGTH = 40;
const RESERVED = `arguments await break case catch class const continue debugger default delete do else enum eval export
  extends false finally for function if implements import in instanceof interface let new null package private protected
  public return static super switch this throw true try typeof undefined var void while with yield`.split(/\s+/);
/** What the file itself declares or uses. */
const OF_THE_FILE = `api id n tests login signIn session headers service port outcome prepare process crypto btoa me
  onlyInCopy encodeURIComponent createHash shaped rowsWith lastSegment`.split(/\s+/);

/** `dueDate`, `due_date` and `due-date` all give `due` and `date`. */
export function wordsOf(name: string): readonly string[] {
  const separated = name.replace(/([a-z\d])([A-Z])/g, '$1 $2').replace(/([A-Z])([A-Z][a-z]{2})/g, '$1 $2');
  return separated.toLowerCase().match(/[a-z][a-z\d]*/g) ?? [];
}

/** Is equal for the spellings of one name. */
export function keyOf(name: string): string {
  return wordsOf(name).join('');
}

export function singular(word: string): string {
  if (/(ss|us|is|news|series)$/.test(word)) return word;
  if (word === 'people') return 'person';
  if (word === 'children') return 'child';
  if (/(shel|hal|lea)ves$/.test(word)) return word.replace(/ves$/, 'f');
  if (/(mov|cook)ies$/.test(word)) return word.slice(0, -1);
  if (/(ss|x|[^a]ch|[eo]ach|sh|tatus|lias)es$/.test(word)) return word.slice(0, -2);
  return word.replace(/ies$/, 'y').replace(/(?<=.)s$/, '');
}

export function isPlural(name: string): boolean {
  return singular(keyOf(name)) !== keyOf(name);
}

/** The words of a name, with the last one in the singular. */
export function singularWords(name: string): readonly string[] {
  return wordsOf(name).map((word, i, words) => (i === words.length - 1 ? singular(word) : word));
}

/** Makes a test for whole words. Each of `words` stands for its plural too. */
export function anyOf(words: string): (word: string | undefined) => boolean {
  const known = new Set(words.trim().split(/\s+/));
  return (word = '') => known.has(word) || known.has(singular(word));
}

/** Joins any texts to an identifier, such as `setDueDate`. */
export function camelCase(...names: readonly string[]): string {
  const [first = 'item', ...rest] = names.flatMap(wordsOf);
  return [first, ...rest.map(capitalized)].join('').slice(0, MAX_NAME_LENGTH);
}

/** Hands out each name once. */
export class Names {
  readonly #taken: Set<string>;

  /** `formsOf` gives the names that are taken together with one. */
  constructor(
    taken: readonly string[] = [],
    private readonly formsOf = (name: string): readonly string[] => [name],
  ) {
    this.#taken = new Set(taken);
  }

  static forVariables(formsOf: (name: string) => readonly string[]): Names {
    return new Names([...RESERVED, ...OF_THE_FILE], formsOf);
  }

  /** The first of the wishes that is free, or else the first one with a number. */
  free(...wishes: readonly [string, ...string[]]): string {
    const isFree = (name: string): boolean => !this.formsOf(name).some((form) => this.#taken.has(form));
    let name = wishes.find(isFree);
    for (let i = 2; name === undefined; i++) name = [`${wishes[0]}${i}`].find(isFree);
    return name;
  }

  take(wish: string): string {
    const name = this.free(wish);
    for (const form of this.formsOf(name)) this.#taken.add(form);
    return name;
  }
}
