/** GraphQL sends its reads with POST, and reports errors with status 200. */
import { isRecord } from '../../src/history/is-record.js';

const READING = /^\s*(query\b[^{]*\{|\{\s*[_A-Za-z.]|fragment\s)/;
const COMMENT = /^\s*#.*/gm;
const ABOUT_LOGIN = /^(UNAUTHENTICATED|UNAUTHORIZED|FORBIDDEN)$/i;

export interface GraphQlError {
  readonly message: string;
  readonly code: string;
}

/**
 * The documents in a request, of which a batch has several. `fields` are its JSON, its form or the parameters of its
 * path. A persisted query has no text.
 */
export function documentsIn(fields: unknown): readonly string[] {
  if (Array.isArray(fields)) return fields.filter(isRecord).flatMap(documentsIn);
  if (!isRecord(fields)) return [];
  const { query, extensions, operations } = fields;
  if (typeof query === 'string') return [query];
  if (isRecord(extensions) && 'persistedQuery' in extensions) return [''];
  // An upload has its document in this field of a multipart form.
  return typeof operations === 'string' && operations.includes('"query"') ? [''] : [];
}

/** Other APIs have a field `query` too, so its text must look like GraphQL. */
export function isQuery(document: string): boolean {
  return READING.test(document.replace(COMMENT, '')) && !/\bmutation\b/.test(document);
}

export function errorsIn(body: unknown): readonly GraphQlError[] {
  const results = [body].flat().filter(isRecord);
  return results.flatMap(({ errors }) => (Array.isArray(errors) ? errors.map(errorOf) : []));
}

function errorOf(error: unknown): GraphQlError {
  const { message = error, extensions } = isRecord(error) ? error : {};
  const code = isRecord(extensions) ? extensions['code'] : undefined;
  return {
    message: typeof message === 'string' ? message : JSON.stringify(message),
    code: typeof code === 'string' ? code : '',
  };
}

/** What is the same in all errors of a kind. Their messages may name ids and amounts. */
export function kindOf({ code, message }: GraphQlError): string {
  return `${code} ${message.replace(/[\w-]+/g, (word) => (/\d/.test(word) ? '#' : word))}`;
}

export function isAboutLogin({ code }: GraphQlError): boolean {
  return ABOUT_LOGIN.test(code);
}
