/** Puts a GraphQL request into a few words. Its document is long, and the same in every call. */
import { isRecord } from '../../src/history/is-record.js';
import { jsonOf } from '../../src/history/json.js';
import { parsed } from '../requests/body.js';

const TOKEN = /"""[^]*?"""|"(?:\\.|[^"\\])*"|#.*|[(){}]|[^"#(){}]+/g;
const HEAD = /^(query|mutation|subscription)?\s*(\w*)/;
/** Such as `(id: $id, input: { n: $n })`. The variables tell the same. */
const ONLY_VARIABLES = /^(\w+\s*:|\$\w+|[\s,(){}[\]])*$/;

/** A definition without its variables, and its outermost fields without their selections. */
interface Definition {
  head: string;
  fields: string;
  hasLiterals: boolean;
}

/** Such as `mutation AddNote {"n":3}`. Undefined if `fields` are not those of a GraphQL request, or of a batch. */
export function operationIn(fields: unknown): string | undefined {
  if (Array.isArray(fields)) {
    const operations = fields.map(operationIn);
    return operations.length > 0 && !operations.includes(undefined) ? operations.join('; ') : undefined;
  }
  if (!isRecord(fields)) return undefined;
  const { query, operationName, variables, extensions } = fields;
  const name = typeof operationName === 'string' ? operationName : '';
  const isPersisted = isRecord(extensions) && 'persistedQuery' in extensions && name !== '';
  const operation = typeof query === 'string' ? wordsFor(query, name) : isPersisted && name;
  if (operation === undefined || operation === false) return undefined;
  const values = typeof variables === 'string' ? parsed(variables) : variables;
  return isRecord(values) && Object.keys(values).length > 0 ? `${operation} ${jsonOf(values)}` : operation;
}

function wordsFor(document: string, chosen: string): string | undefined {
  for (const { head, fields, hasLiterals } of definitionsIn(document)) {
    const [, kind, name = ''] = HEAD.exec(head.trim()) ?? [];
    const isOperation = kind !== undefined || head.trim() === '';
    if (!isOperation || (chosen !== '' && name !== chosen) || !/^\s*[\w.]/.test(fields)) continue;
    const shownFields = name === '' || hasLiterals ? fields : '';
    return `${kind ?? 'query'} ${name} ${shownFields}`.replace(/\s+/g, ' ').trim();
  }
  return undefined;
}

function definitionsIn(document: string): readonly Definition[] {
  const definitions: Definition[] = [];
  let current: Definition = { head: '', fields: '', hasLiterals: false };
  let depth = 0;
  /** What has been read since an opening parenthesis. */
  let args: string | undefined;
  for (const token of document.match(TOKEN) ?? []) {
    if (token.startsWith('#')) continue;
    if (token === '(' || args !== undefined) {
      args = (args ?? '') + token;
      if (token !== ')') continue;
      const isShown = depth === 1 && !ONLY_VARIABLES.test(args);
      if (isShown) current = { ...current, fields: current.fields + args, hasLiterals: true };
      args = undefined;
    } else if (token === '{') depth++;
    else if (token === '}' && --depth === 0) {
      definitions.push(current);
      current = { head: '', fields: '', hasLiterals: false };
    } else if (depth === 0) current.head += token;
    else if (depth === 1) current.fields += token === '}' ? ' ' : token;
  }
  return definitions;
}
