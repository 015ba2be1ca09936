/** A plug-in with a cluster reaches its machines as faultline does, but only in the methods of that cluster. */
import { asControl } from '../../src/fence/own-work.js';

type Method = (...args: unknown[]) => unknown;

/** The members of `Cluster`, `Node` and `Disk` that have methods of their own. */
const PARTS = ['nodes', 'net', 'copyCheck', 'clientPlace', 'clientLinks', 'statements', 'instance', 'disk', 'cache'];

const exempted = new WeakMap<object, object>();

/**
 * Takes the methods of a provider out of the fence, and those of the parts that they return. An object is changed in
 * place unless it is frozen, because the plug-in may recognize its nodes by their identity.
 */
export function exemptMethods<T>(part: T): T {
  if (typeof part !== 'object' || part === null) return part;
  if (Array.isArray(part)) return exemptEach(part) as T;
  const known = exempted.get(part);
  if (known !== undefined) return known as T;
  const result = Object.isExtensible(part) ? part : { ...part };
  exempted.set(part, result).set(result, result);
  for (const [key, { value, enumerable = false }] of membersOf(part)) {
    const member: unknown = value;
    let replacement = member;
    if (typeof member === 'function') replacement = exemptMethod(member as Method, result, part);
    else if (typeof key === 'string' && PARTS.includes(key)) replacement = exemptMethods(member);
    if (replacement !== member)
      Reflect.defineProperty(result, key, { value: replacement, enumerable, writable: true, configurable: true });
  }
  return result;
}

function exemptEach(parts: readonly unknown[]): readonly unknown[] {
  const results = parts.map(exemptMethods);
  return results.every((result, index) => result === parts[index]) ? parts : results;
}

/** Includes what a class instance inherits. */
function membersOf(part: object | null): ReadonlyMap<string | symbol, PropertyDescriptor> {
  if (part === null || part === Object.prototype) return new Map();
  const keys = Reflect.ownKeys(part).filter((key) => key !== 'constructor');
  const own = keys.map((key) => [key, Reflect.getOwnPropertyDescriptor(part, key) ?? {}] as const);
  return new Map([...membersOf(Reflect.getPrototypeOf(part)), ...own]);
}

/** The methods of a copy still run on the original, which has the private fields. */
function exemptMethod(method: Method, copy: object, original: object): Method {
  return new Proxy(method, {
    apply(_, self: unknown, args: unknown[]) {
      const result = asControl(() => method.apply(self === copy ? original : self, args));
      return result instanceof Promise ? result.then(exemptResult) : exemptResult(result);
    },
  });
}

/** A cluster and the handle of a fault are plain objects. An instance of a class, such as a buffer, is left alone. */
function exemptResult(result: unknown): unknown {
  const isPlain = result instanceof Object && Reflect.getPrototypeOf(result) === Object.prototype;
  return isPlain ? exemptMethods(result) : result;
}
