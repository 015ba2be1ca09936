import { createRequire } from 'node:module';
import type * as Babel from '@babel/parser';

/** What the source of a function shows about it. */
export interface FunctionSyntax {
  /** Whether it has a rest parameter or a default value, so that `length` does not say what it takes. */
  readonly hasOptionalParameters: boolean;
  readonly neverReturns: boolean;
}

type Expression = ReturnType<typeof Babel.parseExpression>;

/** Both are false if the function has no source, like a native one. */
export function syntaxOf(source: string): FunctionSyntax {
  const node = functionIn(source);
  return {
    hasOptionalParameters:
      node?.params.some(({ type }) => ['RestElement', 'AssignmentPattern'].includes(type)) ?? false,
    neverReturns: node?.body.type === 'BlockStatement' && !source.includes('return'),
  };
}

function functionIn(source: string) {
  const alone = parsed(source);
  if (alone?.type === 'FunctionExpression' || alone?.type === 'ArrowFunctionExpression') return alone;
  const object = parsed(`{ ${source} }`);
  const [method] = object?.type === 'ObjectExpression' ? object.properties : [];
  return method?.type === 'ObjectMethod' ? method : undefined;
}

function parsed(source: string): Expression | undefined {
  // The parser is slow to load, and a run without a client file does not need it.
  const { parseExpression } = createRequire(import.meta.url)('@babel/parser') as typeof Babel;
  try {
    // Out of its file, a function may refer to what does not exist, such as a private field.
    return parseExpression(source, { errorRecovery: true });
  } catch {
    return undefined;
  }
}
