/** Finds what an operation takes and returns, among the media types that it offers. */
import { type Raw, recordOf, textOf, textsOf } from './raw.js';
import type { Schemas } from './schema.js';
import type { RequestBody, Schema } from './types.js';

const JSON_TYPE = 'application/json';
const FORM_TYPE = 'application/x-www-form-urlencoded';

/** From the best to the worst. A JSON Patch is a list of steps, and not the entity's fields. */
const READABLE: readonly (readonly [RegExp, RequestBody['kind']])[] = [
  [/^application\/json\s*(;|$)/i, 'json'],
  [/^(\*\/\*|application\/\*(\+json)?|text\/json)\s*(;|$)/i, 'json'],
  [/^application\/(?!json-patch)[\w.-]+\+json\s*(;|$)/i, 'json'],
  [/^application\/x-www-form-urlencoded\s*(;|$)/i, 'form'],
  [/^application\/json-patch\+json\s*(;|$)/i, 'patch'],
];

function bestOf(mediaTypes: readonly string[]): Pick<RequestBody, 'kind' | 'mediaType'> {
  for (const [pattern, kind] of READABLE) {
    const mediaType = mediaTypes.find((type) => pattern.test(type));
    if (mediaType !== undefined) return { kind, mediaType };
  }
  return { kind: 'unsupported', mediaType: mediaTypes[0] ?? '' };
}

/** The `requestBody` of OpenAPI 3. */
export function requestBodyOf(body: Raw, schemas: Schemas): RequestBody | undefined {
  const content = recordOf(body['content']);
  const mediaTypes = Object.keys(content);
  if (mediaTypes.length === 0) return undefined;
  const { kind, mediaType } = bestOf(mediaTypes);
  const schema = schemas.of(recordOf(content[mediaType])['schema']);
  return {
    kind: kind === 'json' && isJsonPatch(schema) ? 'patch' : kind,
    mediaType: mediaType.includes('*') ? JSON_TYPE : mediaType,
    required: body['required'] === true,
    schema,
  };
}

/** Some servers take a JSON Patch as plain JSON. */
function isJsonPatch({ name = '', items }: Schema): boolean {
  return /JsonPatch/i.test(name) || ['op', 'path'].every((key) => items?.properties.has(key) === true);
}

/** Swagger 2 describes the body among the parameters. */
export function parameterBodyOf(
  parameters: readonly Raw[],
  consumes: unknown,
  schemas: Schemas,
): RequestBody | undefined {
  const declared = textsOf(consumes);
  const body = parameters.find((parameter) => parameter['in'] === 'body');
  if (body !== undefined) {
    const types = declared.length === 0 ? [JSON_TYPE] : declared;
    const content = Object.fromEntries(types.map((type) => [type, body]));
    return requestBodyOf({ content, required: body['required'] }, schemas);
  }
  const fields = parameters.filter((parameter) => parameter['in'] === 'formData');
  if (fields.length === 0) return undefined;
  const nameOf = (field: Raw): string => textOf(field['name']) ?? '';
  const required = fields.filter((field) => field['required'] === true).map(nameOf);
  const schema = schemas.of({
    properties: Object.fromEntries(fields.map((field) => [nameOf(field), field])),
    required,
  });
  const isOnlyMultipart = declared.length > 0 && declared.every((type) => type.startsWith('multipart/'));
  const isUpload = isOnlyMultipart || fields.some((field) => field['type'] === 'file');
  const mediaType = isUpload ? 'multipart/form-data' : FORM_TYPE;
  return { kind: isUpload ? 'unsupported' : 'form', mediaType, required: required.length > 0, schema };
}

/** The schema of a response's JSON body. */
export function responseSchemaOf(response: Raw, schemas: Schemas): Schema | undefined {
  const content = recordOf(response['content']);
  const { kind, mediaType } = bestOf(Object.keys(content));
  const schema = kind === 'json' ? recordOf(content[mediaType])['schema'] : response['schema'];
  return schema === undefined ? undefined : schemas.of(schema);
}
