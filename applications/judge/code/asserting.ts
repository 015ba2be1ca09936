/**
 * Tells what it means if a rule returns undefined. `(v) => assert(v.shipped)` has then held, but `(v) => v.shipped` has
 * not. Counting assertions as they run would not do: a loop over no orders makes none, and a rule may assert one thing
 * and return another. So this reads the rule and its helpers, and lets it pass only if their code shows that.
 */
import assert from 'node:assert';
import type { Function as FunctionNode, Node } from '@babel/types';
import { closureOf, type AnyFunction } from './closure.js';
import { childrenOf, isFunction, nodesIn, parsedFunction } from './syntax.js';

/** `unclear` is for a function that asserts, but in which undefined may also be a value or a forgotten return. */
export type Meaning = 'holds' | 'fails' | 'unclear';

interface Reading {
  /** Whether the function or one of its helpers has an assertion. */
  readonly asserts: boolean;
  readonly meaningOfUndefined: Meaning;
}

const WITHOUT_ASSERTIONS: Reading = { asserts: false, meaningOfUndefined: 'fails' };
const ASSERTION: Reading = { asserts: true, meaningOfUndefined: 'holds' };

const NODE_ASSERTIONS = new Set([assert, assert.strict].flatMap((all): unknown[] => Object.values(all)));
/** The assertions inside a library guard that library, and say nothing about the application. */
const LIBRARY = /^node:|[/\\]node_modules[/\\]/;
/** The expressions whose value is never undefined. */
const DEFINED = /Literal$|^(Binary|Unary|Object|Array|New)Expression$/;
/** Methods that return true or false. */
const PREDICATES = ['every', 'some', 'includes', 'has', 'test', 'startsWith', 'endsWith'];

const readings = new WeakMap<AnyFunction, Reading>();

export function meaningOfUndefined(rule: AnyFunction): Meaning {
  return readingOf(rule).meaningOfUndefined;
}

function readingOf(f: AnyFunction): Reading {
  const known = readings.get(f);
  if (known !== undefined) return known;
  // A function may call itself.
  readings.set(f, WITHOUT_ASSERTIONS);
  const reading = read(f);
  readings.set(f, reading);
  return reading;
}

function read(f: AnyFunction): Reading {
  const node = parsedFunction(f)?.node;
  if (node === undefined) return WITHOUT_ASSERTIONS;
  const names = nodesIn(node).flatMap((one) => (one.type === 'Identifier' ? one.name : []));
  const closure = closureOf(f, new Set(names));
  if (closure === undefined || LIBRARY.test(closure.url)) return WITHOUT_ASSERTIONS;
  return new Reader(closure.variables).read(node);
}

class Reader {
  constructor(private readonly variables: ReadonlyMap<string, unknown>) {}

  read({ body }: FunctionNode): Reading {
    if (!this.#asserts(body)) return WITHOUT_ASSERTIONS;
    const meanings = new Set(body.type === 'BlockStatement' ? this.#ofBlock(body, body.body.at(-1)) : this.#of(body));
    const [only = 'fails'] = meanings;
    return { asserts: true, meaningOfUndefined: meanings.size > 1 ? 'unclear' : only };
  }

  /** The meanings of all the ways in which a block can return undefined. */
  #ofBlock(block: Node, last: Node | undefined): readonly Meaning[] {
    const returnsVerdicts = (node: Node): boolean =>
      returnedIn(node).some((value) => value !== undefined && !this.#of(value).includes('holds'));
    const endsByAsserting = last !== undefined && this.#asserts(last) && !returnsVerdicts(last);
    // Beside `return true`, returning nothing is a way to say false.
    const ofNothing = endsByAsserting || !returnsVerdicts(block) ? 'holds' : this.#ofMixed(last);
    const ofReturns = returnedIn(block).flatMap((value) => (value === undefined ? ofNothing : this.#of(value)));
    if (last?.type === 'ReturnStatement') return ofReturns;
    return [...ofReturns, ofNothing === 'holds' && this.#dropsValue(last) ? 'unclear' : ofNothing];
  }

  #ofMixed(last: Node | undefined): Meaning {
    return last !== undefined && last.type !== 'ReturnStatement' && this.#asserts(last) ? 'unclear' : 'fails';
  }

  /** Whether a statement such as `sold <= 3;` computes something that was probably meant to be returned. */
  #dropsValue(statement: Node | undefined): boolean {
    if (statement?.type !== 'ExpressionStatement') return false;
    const { expression } = statement;
    if (this.#asserts(expression)) return expression.type === 'BinaryExpression';
    const callee = calleeOf(expression);
    if (callee === undefined) return !['AssignmentExpression', 'UpdateExpression'].includes(expression.type);
    const isHelper = callee.type === 'Identifier' && this.variables.has(callee.name);
    return isHelper || PREDICATES.includes(propertyOf(callee) ?? '');
  }

  /** The meanings of all the ways in which an expression can be undefined. */
  #of(value: Node): readonly Meaning[] {
    if (value.type === 'ConditionalExpression') return [...this.#of(value.consequent), ...this.#of(value.alternate)];
    if (value.type === 'SequenceExpression') return value.expressions.slice(-1).flatMap((last) => this.#of(last));
    if (value.type === 'LogicalExpression')
      return [...(value.operator === '&&' ? this.#of(value.left) : []), ...this.#of(value.right)];
    if (value.type === 'UnaryExpression' && value.operator === 'void') return ['holds'];
    if (value.type === 'Identifier' && value.name === 'undefined') return ['holds'];
    if (DEFINED.test(value.type)) return [];
    if (this.#isExpectation(value)) return ['holds'];
    const callee = calleeOf(value);
    if (callee === undefined) return ['fails'];
    const helper = this.#readingAt(callee);
    if (helper.asserts) return [helper.meaningOfUndefined];
    const method = propertyOf(callee) ?? '';
    if (PREDICATES.includes(method)) return [];
    return [method === 'forEach' ? 'holds' : 'fails'];
  }

  /** Whether code calls an assertion or a helper with one, or hands it on, as in `orders.forEach(checkOrder)`. */
  #asserts(code: Node): boolean {
    if (this.#isExpectation(code) || throwsAssertionError(code)) return true;
    if (functionsUsedBy(code).some((one) => this.#readingAt(one).asserts)) return true;
    return childrenOf(code).some((child) => this.#asserts(child));
  }

  /** Whether this is a chain such as `expect(sold).toBe(3)`. Without a matcher, `expect(sold <= 3)` checks nothing. */
  #isExpectation(value: Node): boolean {
    const member = calleeOf(value) ?? value;
    if (!isMember(member)) return false;
    const callee = calleeOf(member.object);
    if (callee === undefined) return this.#isExpectation(member.object);
    return pathOf(callee).at(-1) === 'expect' || this.#valuesAt(callee).some(isExpect) || this.#isExpectation(callee);
  }

  #readingAt(reference: Node): Reading {
    const values = this.#valuesAt(reference);
    const f = values.at(-1);
    if (Array.isArray(f)) return f.length > 0 && f.every(onlyAsserts) ? ASSERTION : WITHOUT_ASSERTIONS;
    if (typeof f !== 'function') return WITHOUT_ASSERTIONS;
    if (values.some(isAssert)) return ASSERTION;
    if (!values.some(isExpect)) return readingOf(f as AnyFunction);
    return propertyOf(reference) === 'fail' ? ASSERTION : WITHOUT_ASSERTIONS;
  }

  /** For `checks.stock`, the values of `checks` and of `checks.stock`. */
  #valuesAt(reference: Node): readonly unknown[] {
    const [variable = '', ...properties] = pathOf(reference);
    const values = [this.variables.get(variable)];
    for (const property of properties) values.push(Reflect.get(Object(values.at(-1)) as object, property));
    return values;
  }
}

function onlyAsserts(value: unknown): boolean {
  return typeof value === 'function' && meaningOfUndefined(value as AnyFunction) === 'holds';
}

/** What a node may call, or have called: functions, and lists of them. */
function functionsUsedBy(node: Node): readonly Node[] {
  if (node.type === 'ForOfStatement') return [node.right];
  if (node.type === 'ArrayExpression') return node.elements.filter((element) => element !== null);
  if (!isCall(node)) return [];
  const { callee } = node;
  const lists = isMember(callee) && propertyOf(callee) === 'forEach' ? [callee.object] : [];
  return [callee, ...lists, ...node.arguments];
}

/** Whether code makes the error of a failed assertion by itself. */
function throwsAssertionError(node: Node): boolean {
  const name = node.type === 'ThrowStatement' ? pathOf(calleeOf(node.argument)).at(-1) : undefined;
  return name?.endsWith('AssertionError') === true;
}

/** The `assert` of Node.js, one of its functions, or the `assert` of chai. */
function isAssert(value: unknown): boolean {
  return NODE_ASSERTIONS.has(value) || isFunctionWith(value, 'fail', 'strictEqual');
}

/** The `expect` of chai, or that of Jest, Vitest or Playwright. */
function isExpect(value: unknown): boolean {
  return isFunctionWith(value, 'fail') || isFunctionWith(value, 'extend', 'anything');
}

function isFunctionWith(value: unknown, ...methods: readonly string[]): boolean {
  return typeof value === 'function' && methods.every((method) => typeof Reflect.get(value, method) === 'function');
}

/** What the return statements of some code return, without those of the functions in it. */
function returnedIn(code: Node): readonly (Node | undefined)[] {
  const returns = nodesIn(code, isFunction).filter((node) => node.type === 'ReturnStatement');
  return returns.map(({ argument }) => argument ?? undefined);
}

function isCall(node: Node) {
  return node.type === 'CallExpression' || node.type === 'OptionalCallExpression' || node.type === 'NewExpression';
}

function isMember(node: Node) {
  return node.type === 'MemberExpression' || node.type === 'OptionalMemberExpression';
}

function calleeOf(node: Node): Node | undefined {
  return isCall(node) ? node.callee : undefined;
}

function propertyOf(node: Node): string | undefined {
  return isMember(node) && !node.computed && node.property.type === 'Identifier' ? node.property.name : undefined;
}

/** The names in `chai.assert.equal`. Other kinds of expressions have none. */
function pathOf(node: Node | undefined): readonly string[] {
  if (node?.type === 'Identifier') return [node.name];
  // Compilers write the call of an import as `(0, chai.expect)(...)`.
  if (node?.type === 'SequenceExpression') return pathOf(node.expressions.at(-1));
  const property = node && propertyOf(node);
  const owner = node && isMember(node) ? pathOf(node.object) : [];
  return property === undefined || owner.length === 0 ? [] : [...owner, property];
}
