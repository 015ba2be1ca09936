/** Asks V8 where a function was written, and what the names in it refer to. JavaScript itself does not tell. */
import { Session, type Debugger, type Runtime } from 'node:inspector';

export type AnyFunction = (...args: never[]) => unknown;

export interface Closure {
  /** The function's place in the code that runs. Lines and columns count from 0. */
  readonly url: string;
  readonly line: number;
  readonly column: number;
  /** The objects and functions that the variables around it hold, without the global ones. */
  readonly variables: ReadonlyMap<string, unknown>;
}

/** The inspector knows objects by their ids only, so they are passed to and from it through this global variable. */
const HATCH = '__faultlineHatch';

const urlsOfScripts = new Map<string, string>();

/** Looks up the variables in `names`. Returns undefined for a function without source, such as a bound one. */
export function closureOf(f: AnyFunction, names: ReadonlySet<string> = new Set()): Closure | undefined {
  const session = new Session();
  const hatch = { f, variables: new Map<string, unknown>() };
  session.connect();
  Reflect.set(globalThis, HATCH, hatch);
  try {
    const { internalProperties = [] } = propertiesOf(session, evaluate(session, `${HATCH}.f`));
    const internal = (name: string) => internalProperties.find((property) => property.name === name)?.value;
    const location = internal('[[FunctionLocation]]')?.value as Debugger.Location | undefined;
    const scopes = internal('[[Scopes]]');
    if (location === undefined || scopes === undefined) return undefined;
    fetchVariables(session, scopes, names);
    const { scriptId, lineNumber: line, columnNumber: column = 0 } = location;
    return { url: urlOf(session, scriptId), line, column, variables: hatch.variables };
  } finally {
    Reflect.deleteProperty(globalThis, HATCH);
    session.disconnect();
  }
}

/** Begins with the outermost scope, so that an inner variable replaces an outer one of the same name. */
function fetchVariables(session: Session, scopes: Runtime.RemoteObject, names: ReadonlySet<string>): void {
  const { objectId } = evaluate(session, `${HATCH}.variables`);
  const functionDeclaration = 'function (name, value) { this.set(name, value); }';
  for (const { value: scope } of propertiesOf(session, scopes).result.toReversed()) {
    if (scope?.objectId === undefined || scope.description === 'Global') continue;
    for (const { name, value } of propertiesOf(session, scope).result) {
      if (!names.has(name)) continue;
      const args = [{ value: name }, { objectId: value?.objectId }];
      ask(session, 'Runtime.callFunctionOn', { objectId, functionDeclaration, arguments: args });
    }
  }
}

/** Enabling the debugger makes V8 report every loaded script with its URL. */
function urlOf(session: Session, scriptId: string): string {
  if (!urlsOfScripts.has(scriptId)) {
    session.on('Debugger.scriptParsed', ({ params }) => urlsOfScripts.set(params.scriptId, params.url));
    ask(session, 'Debugger.enable', {});
    ask(session, 'Debugger.disable', {});
  }
  return urlsOfScripts.get(scriptId) ?? '';
}

function evaluate(session: Session, expression: string): Runtime.RemoteObject {
  return ask<Runtime.EvaluateReturnType>(session, 'Runtime.evaluate', { expression }).result;
}

function propertiesOf(session: Session, { objectId }: Runtime.RemoteObject): Runtime.GetPropertiesReturnType {
  return ask(session, 'Runtime.getProperties', { objectId, ownProperties: true });
}

/** The inspector of a thread answers that same thread at once. */
function ask<Answer>(session: Session, method: string, params: object): Answer {
  let outcome: { error: Error | null; answer: unknown } | undefined;
  session.post(method, params, (error, answer) => (outcome = { error, answer }));
  if (outcome?.error) throw outcome.error;
  return outcome?.answer as Answer;
}
