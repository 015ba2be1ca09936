/** Evaluates the expressions of GitLab's `if`, in a pipeline of which only some variables are known. */

/** Undefined if it depends on something unknown. */
export type Truth = boolean | undefined;

/** The name of the default branch, which differs between projects. */
export const DEFAULT_BRANCH = Symbol('default branch');

/** Null stands for a variable that is not set, and undefined for one that may have any value. */
export type Value = string | null | typeof DEFAULT_BRANCH | undefined;
export type Variables = (name: string) => Value;

const TOKEN = /\$\{\w+\}|\$\w+|"[^"]*"|'[^']*'|\/(?:\\.|[^\\/])+\/[a-zA-Z]*|[=!][=~]|&&|\|\||null|\S/g;

export const not = (truth: Truth): Truth => (truth === undefined ? undefined : !truth);
export const some = (truths: readonly Truth[]): Truth =>
  truths.includes(true) || (truths.includes(undefined) ? undefined : false);
export const every = (truths: readonly Truth[]): Truth => not(some(truths.map(not)));

/** An expression that cannot be read, or that has an input in it, may be true or false. */
export function evaluate(expression: unknown, variables: Variables): Truth {
  if (typeof expression !== 'string' || expression.includes('$[[')) return undefined;
  const tokens: string[] = expression.match(TOKEN) ?? [];
  let isMalformed = false;
  const skip = (token: string): boolean => tokens[0] === token && tokens.shift() !== undefined;
  const joined = (operator: string, part: () => Truth): readonly Truth[] => {
    const parts = [part()];
    while (skip(operator)) parts.push(part());
    return parts;
  };
  const either = (): Truth => some(joined('||', () => every(joined('&&', term))));
  const term = (): Truth => {
    if (skip('(')) {
      const truth = either();
      if (!skip(')')) isMalformed = true;
      return truth;
    }
    const left = valueOf(tokens.shift(), variables);
    if (skip('==')) return equals(left, valueOf(tokens.shift(), variables));
    if (skip('!=')) return not(equals(left, valueOf(tokens.shift(), variables)));
    if (skip('=~')) return matches(left, tokens.shift());
    if (skip('!~')) return not(matches(left, tokens.shift()));
    return left === undefined ? undefined : left !== null && left !== '';
  };
  const truth = either();
  return isMalformed || tokens.length > 0 ? undefined : truth;
}

function valueOf(token = '', variables: Variables): Value {
  if (token === 'null') return null;
  if (token.startsWith('$')) return variables(token.replace(/\W/g, ''));
  return /^["']./s.test(token) ? token.slice(1, -1) : undefined;
}

function equals(a: Value, b: Value): Truth {
  if (a === undefined || b === undefined) return undefined;
  const mayBeBranch = (value: Value): boolean => value !== null && value !== '';
  return a !== b && [a, b].includes(DEFAULT_BRANCH) && mayBeBranch(a) && mayBeBranch(b) ? undefined : a === b;
}

function matches(value: Value, pattern = ''): Truth {
  const [, source, flags] = /^\/(.+)\/(i?)$/s.exec(pattern) ?? [];
  if (source === undefined || value === undefined || value === DEFAULT_BRANCH) return undefined;
  try {
    // With the flag `u`, what only GitLab's dialect knows is an error and not some other pattern.
    return new RegExp(source, `${flags}u`).test(value ?? '');
  } catch {
    return undefined;
  }
}
