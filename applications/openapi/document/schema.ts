/** Gives the schemas of every version one form. Work is done on first use, because most schemas are never needed. */
import { isRecord } from '../../../src/history/is-record.js';
import type { Budget } from './limits.js';
import { listOf, numberOf, type Raw, recordOf, textOf, textsOf } from './raw.js';
import type { References } from './references.js';
import { choicesOf, type Parts, partsOf } from './schema-parts.js';
import type { Schema, SchemaType } from './types.js';

const TYPES: readonly SchemaType[] = ['object', 'array', 'string', 'integer', 'number', 'boolean'];
/** These may stand beside a `$ref` without making another schema of it. */
const ANNOTATION = /^(\$ref|\$comment|description|summary|title|x-(?!nullable).*)$/;

export class Schemas {
  readonly #known = new Map<Raw, Schema>();

  constructor(
    private readonly references: References,
    private readonly budget: Budget,
  ) {}

  of(raw: unknown): Schema {
    const target = this.references.follow(raw, (value) => this.#addsToReference(value));
    const key = target.problem === undefined ? target.value : recordOf(raw);
    const schema = this.#known.get(key) ?? this.#merged(partsOf(target, this.references));
    this.#known.set(key, schema);
    return schema;
  }

  #addsToReference(value: Raw): boolean {
    return this.budget.spendOn(Object.keys(value)).some((key) => !ANNOTATION.test(key));
  }

  #merged({ parts, name, problem }: Parts): Schema {
    this.budget.spendOn(parts);
    const first = (keyword: string): unknown => parts.find((part) => part[keyword] !== undefined)?.[keyword];
    const inner = (keyword: string): Schema | undefined =>
      isRecord(first(keyword)) ? this.of(first(keyword)) : undefined;
    const options = parts.map((part) => choicesOf(part).options).find((list) => list.length > 1) ?? [];
    const values = once(() => valuesOf(first, options));
    const variants = once(() => options.map((option) => this.of(option)));
    const properties = once(() => this.#propertiesOf(parts));
    const required = once(
      () => new Set(textsOf(this.budget.spendOn(parts.flatMap((part) => listOf(part['required']))))),
    );
    return {
      name,
      problem,
      format: first('type') === 'file' ? 'binary' : textOf(first('format')),
      description: textOf(first('description')),
      readOnly: first('readOnly') === true,
      writeOnly: first('writeOnly') === true,
      deprecated: first('deprecated') === true,
      default: first('default') ?? undefined,
      ...rangeOf(first),
      multipleOf: numberOf(first('multipleOf')),
      minLength: numberOf(first('minLength')),
      maxLength: numberOf(first('maxLength')),
      pattern: textOf(first('pattern')),
      minItems: numberOf(first('minItems')),
      maxItems: numberOf(first('maxItems')),
      get type() {
        return declaredType(first('type')) ?? inferredType(first, values()?.[0]);
      },
      get nullable() {
        return parts.some(allowsNull);
      },
      get examples() {
        return [first('example') ?? first('x-example'), ...listOf(first('examples'))].filter(isPresent);
      },
      get enum() {
        return values();
      },
      get properties() {
        return properties();
      },
      get required() {
        return required();
      },
      get items() {
        return inner('items');
      },
      get additionalProperties() {
        return inner('additionalProperties');
      },
      get variants() {
        return variants();
      },
    };
  }

  #propertiesOf(parts: readonly Raw[]): ReadonlyMap<string, Schema> {
    const properties = new Map<string, Schema>();
    const entries = parts.flatMap((part) => Object.entries(recordOf(part['properties'])));
    for (const [name, raw] of this.budget.spendOn(entries)) {
      // A part may only mention a property that another one defines.
      if (properties.get(name)?.type === undefined) properties.set(name, this.of(raw));
    }
    return properties;
  }
}

/** Returns the value of a keyword. */
type Keywords = (keyword: string) => unknown;

function once<T>(compute: () => T): () => T {
  let known: { readonly value: T } | undefined;
  return () => (known ??= { value: compute() }).value;
}

function isPresent(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function allowsNull(part: Raw): boolean {
  if (part['nullable'] === true || part['x-nullable'] === true) return true;
  return choicesOf(part).hasNull || listOf(part['type']).includes('null');
}

function valuesOf(first: Keywords, options: readonly Raw[]): readonly unknown[] | undefined {
  const own = constantsOf({ const: first('const'), enum: first('enum') });
  if (own.length > 0) return own;
  const ofOptions = options.map(constantsOf);
  return ofOptions.length > 0 && ofOptions.every((values) => values.length > 0) ? ofOptions.flat() : undefined;
}

function constantsOf(schema: Raw): readonly unknown[] {
  return isPresent(schema['const']) ? [schema['const']] : listOf(schema['enum']).filter(isPresent);
}

function declaredType(declared: unknown): SchemaType | undefined {
  if (declared === 'file') return 'string';
  const named = Array.isArray(declared) ? textsOf(declared).find((type) => type !== 'null') : declared;
  return TYPES.find((type) => type === named);
}

function inferredType(first: Keywords, value: unknown): SchemaType | undefined {
  if (isRecord(first('properties')) || isRecord(first('additionalProperties'))) return 'object';
  if (isRecord(first('items')) || Array.isArray(value)) return 'array';
  if (Number.isInteger(value)) return 'integer';
  return TYPES.find((type) => type === typeof value);
}

function rangeOf(first: Keywords): Pick<Schema, 'minimum' | 'maximum'> {
  const low = boundOf(first('minimum'), first('exclusiveMinimum'));
  const high = boundOf(first('maximum'), first('exclusiveMaximum'));
  const width = (high?.value ?? Infinity) - (low?.value ?? -Infinity);
  const step = first('type') === 'integer' ? 1 : Math.min(1, width / 4);
  return {
    minimum: low?.isExclusive === true ? low.value + step : low?.value,
    maximum: high?.isExclusive === true ? high.value - step : high?.value,
  };
}

/** `exclusive` is a number in OpenAPI 3.1, and a boolean in the earlier versions. */
function boundOf(inclusive: unknown, exclusive: unknown): { value: number; isExclusive: boolean } | undefined {
  const value = numberOf(exclusive) ?? numberOf(inclusive);
  return value === undefined ? undefined : { value, isExclusive: exclusive === true || exclusive === value };
}
