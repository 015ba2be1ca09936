/** Lists the operations of a document. */
import { isRecord } from '../../../../src/history/is-record.js';
import { parameterBodyOf, requestBodyOf, responseSchemaOf } from './bodies.js';
import { isPlainPath } from './paths.js';
import { listOf, type Raw, recordOf, textOf, textsOf } from './raw.js';
import type { References, Target } from './references.js';
import { Schemas } from './schema.js';
import type { Link, Method, Operation, Parameter } from './types.js';

const METHODS: readonly Method[] = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
const PLACES: readonly Parameter['in'][] = ['path', 'query', 'header'];

export class Operations {
  readonly #schemas: Schemas;

  constructor(
    private readonly root: Raw,
    private readonly references: References,
  ) {
    this.#schemas = new Schemas(references);
  }

  all(): readonly Operation[] {
    const paths = Object.entries(recordOf(this.root['paths'])).filter(([path]) => !path.startsWith('x-'));
    return paths.flatMap(([path, raw]) => {
      const item = this.references.follow(raw).value;
      const methods = METHODS.filter((method) => isRecord(item[method.toLowerCase()]));
      return methods.map((method) => this.#operation(method, path, item));
    });
  }

  #operation(method: Method, path: string, item: Raw): Operation {
    const raw = recordOf(item[method.toLowerCase()]);
    const follow = (value: unknown): Target => this.references.follow(value);
    const listed = [...listOf(item['parameters']), ...listOf(raw['parameters'])].map(follow);
    const declared = lastOfEach(listed.map(({ value }) => value));
    const parameters = this.#parameters(path, declared);
    const requestBody = follow(raw['requestBody']);
    const body =
      requestBodyOf(requestBody.value, this.#schemas) ??
      parameterBodyOf(declared, raw['consumes'] ?? this.root['consumes'], this.#schemas);
    const successes = successesOf(raw).map((response) => follow(response).value);
    const needed = [...listed, requestBody, body?.schema];
    return {
      method,
      path,
      operationId: textOf(raw['operationId']),
      summary: textOf(raw['summary']),
      tags: textsOf(raw['tags']),
      deprecated: raw['deprecated'] === true,
      parameters,
      body,
      response: successes.map((response) => responseSchemaOf(response, this.#schemas)).find(Boolean),
      links: successes.flatMap((response) => this.#links(response)),
      problem: isPlainPath(path) ? needed.map((part) => part?.problem).find(Boolean) : 'its path is not a plain path',
    };
  }

  #parameters(path: string, declared: readonly Raw[]): readonly Parameter[] {
    const implied = [...path.matchAll(/\{([^{}]+)\}/g)].map(([, name]) => ({ name, in: 'path', type: 'string' }));
    return lastOfEach([...implied, ...declared]).flatMap((raw) => {
      const name = textOf(raw['name']);
      const place = PLACES.find((known) => known === raw['in']);
      if (name === undefined || place === undefined) return [];
      const required = place === 'path' || raw['required'] === true;
      // In Swagger 2, a parameter is its own schema.
      const schema = this.#schemas.of(raw['schema'] ?? raw);
      return [{ name, in: place, required, description: textOf(raw['description']), schema }];
    });
  }

  #links(response: Raw): readonly Link[] {
    return Object.values(recordOf(response['links'] ?? response['x-links'])).map((raw) => {
      const link = this.references.follow(raw).value;
      const parameters = Object.entries(recordOf(link['parameters']));
      return {
        operationId: textOf(link['operationId']),
        operationRef: textOf(link['operationRef']),
        parameters: new Map(parameters.filter((entry): entry is [string, string] => typeof entry[1] === 'string')),
      };
    });
  }
}

/** A parameter of an operation replaces that of its path. */
function lastOfEach(parameters: readonly Raw[]): readonly Raw[] {
  const keyOf = (parameter: Raw): string => `${textOf(parameter['in'])} ${textOf(parameter['name'])}`;
  return [...new Map(parameters.map((parameter) => [keyOf(parameter), parameter])).values()];
}

/** Some generators describe success only as the default response. */
function successesOf(operation: Raw): readonly unknown[] {
  const responses = recordOf(operation['responses']);
  const statuses = Object.keys(responses).filter((status) => /^2(\d\d|XX)$/i.test(status));
  return (statuses.length === 0 ? ['default'] : statuses).map((status) => responses[status]);
}
