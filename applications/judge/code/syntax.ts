/** Parses the user's functions. */
import { parse, type ParserPlugin } from '@babel/parser';
import type { File, Function as FunctionNode, Node } from '@babel/types';
import { isRecord } from '../../../src/history/is-record.js';
import type { AnyFunction } from './closure.js';

const FUNCTIONS: readonly Node['type'][] = [
  'ArrowFunctionExpression',
  'FunctionExpression',
  'FunctionDeclaration',
  'ObjectMethod',
  'ClassMethod',
];

export interface Parsed {
  readonly code: string;
  readonly file: File;
}

/** Returns undefined if the code cannot be parsed. */
export function parsed(code: string, fileName = ''): Parsed | undefined {
  try {
    const plugins: ParserPlugin[] = /\.[mc]?ts$/.test(fileName) ? ['typescript', 'decorators'] : [];
    return { code, file: parse(code, { sourceType: 'module', errorRecovery: true, attachComment: false, plugins }) };
  } catch {
    return undefined;
  }
}

/** Parses a function as it runs. A method is valid code only inside an object. */
export function parsedFunction(f: AnyFunction): (Parsed & { readonly node: FunctionNode }) | undefined {
  const source = Function.prototype.toString.call(f);
  const whole = parsed(`(${source})`) ?? parsed(`({ ${source} })`);
  const node = whole && nodesIn(whole.file.program).find(isFunction);
  return whole && node && { ...whole, node };
}

export function isFunction(node: Node): node is FunctionNode {
  return FUNCTIONS.includes(node.type);
}

/** A node and all that it contains, outer ones first. What `isLeftOut` selects is left out with its contents. */
export function nodesIn(node: Node, isLeftOut: (node: Node) => boolean = () => false): readonly Node[] {
  if (isLeftOut(node)) return [];
  return [node, ...childrenOf(node).flatMap((child) => nodesIn(child, isLeftOut))];
}

export function childrenOf(node: Node): readonly Node[] {
  const parts: readonly unknown[] = Object.values(node).flat();
  return parts.filter((part): part is Node => isRecord(part) && typeof part['type'] === 'string');
}
