/** Prints the values of a plan as expressions. */
import { helperNamed } from '../plan/helpers.js';
import { contentTypeOf, type Request, type Scalar, type Value } from '../plan/plan.js';
import { accessCode, type Code, flat, group, inTemplate, keyCode, quoted } from './code.js';

/** `session` is the variable with the headers that each request must be given, as in `login`. */
export function expression(value: Value, session?: string): Code {
  const inner = (part: Value): Code => expression(part, session);
  switch (value.kind) {
    case 'constant':
      return scalarCode(value.value);
    case 'id':
      return 'id';
    case 'n': {
      const n = value.modulo === undefined ? 'n' : `(n % ${value.modulo})`;
      return value.plus === 0 ? n : `${n} ${value.plus < 0 ? '-' : '+'} ${Math.abs(value.plus)}`;
    }
    case 'cycle':
      return [group('[', value.options.map(scalarCode), ']'), `[n % ${value.options.length}]`];
    case 'text':
      return textCode(value.parts);
    case 'list':
      return group('[', value.items.map(inner), ']');
    case 'object': {
      const entries = value.entries.map(([name, entry]) => entryCode(name, inner(entry)));
      return group('{', entries, '}');
    }
    case 'pick': {
      const from = value.from.kind === 'request' ? ['(', inner(value.from), ')'] : inner(value.from);
      return [from, ...value.at.map(accessCode)];
    }
    case 'call':
      return [helperNamed(value.helper).callee, group('(', value.inputs.map(inner), ')')];
    case 'request':
      return ['await ', requestCode(value, session)];
    case 'step':
      return value.name;
  }
}

function entryCode(name: string, value: Code): Code {
  return value === name && keyCode(name) === name ? name : [keyCode(name), ': ', value];
}

function scalarCode(value: Scalar): string {
  return typeof value === 'string' ? quoted(value) : String(value);
}

function textCode(parts: readonly (string | Value)[]): string {
  if (parts.every((part) => typeof part === 'string')) return quoted(parts.join(''));
  const pieces = parts.map((part) => (typeof part === 'string' ? inTemplate(part) : `\${${flat(expression(part))}}`));
  return `\`${pieces.join('')}\``;
}

/** The call, without `await`. */
export function requestCode(request: Request, session?: string): Code {
  const { path, body, isWhole } = request;
  const { method } = request.operation;
  const options = optionsCode(contentTypeOf(request), session);
  const callee = isWhole === true ? `api.send(${quoted(method)}, ` : `api.${method.toLowerCase()}(`;
  const hasBodyArgument = body !== undefined || (options !== undefined && method !== 'GET');
  const bodyCode = body === undefined ? 'undefined' : expression(body);
  const rest = [...(hasBodyArgument ? [', ', bodyCode] : []), ...(options === undefined ? [] : [', ', options])];
  return [callee, flat(expression(path)), ...rest, ')'];
}

function optionsCode(contentType: string | undefined, session: string | undefined): string | undefined {
  if (contentType === undefined) return session === undefined ? undefined : `{ headers: ${session} }`;
  const ofSession = session === undefined ? '' : `...${session}, `;
  return `{ headers: { ${ofSession}'content-type': ${quoted(contentType)} } }`;
}
