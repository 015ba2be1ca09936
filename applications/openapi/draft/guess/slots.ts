/** Lists the fields that the document gives the body and the query of a request. */
import type { Operation, Parameter, Schema } from '../../document/types.js';
import type { Place } from '../plan/plan.js';
import { anyOf, keyOf } from '../words.js';
import type { Field } from './scope.js';

export const MAX_DEPTH = 3;
const MAX_FIELDS = 60;
const isEnvelope = anyOf('data attribute');

/** A field as the document describes it, before it has any values. */
export interface Slot extends Pick<Field, 'in' | 'at' | 'name' | 'isRequired'> {
  readonly schema: Schema;
}

/** If the document names no field of the body, the first of the `standIns` that has any lends them. */
export function slotsOf(
  operation: Operation,
  nameOfBody: string,
  standIns: readonly (Schema | undefined)[] = [],
): readonly Slot[] {
  const all = [...querySlots(operation), ...bodySlots(operation, nameOfBody, standIns)];
  // The required ones survive the cut.
  const optional = all.filter(({ isRequired }) => !isRequired);
  const dropped = new Set(optional.slice(MAX_FIELDS));
  return all.filter((slot) => !dropped.has(slot)).slice(0, 2 * MAX_FIELDS);
}

/** Beside a body, the optional parameters only shape the answer. Without one, they carry the values. */
function querySlots({ method, body, parameters }: Operation): readonly Slot[] {
  const carriesValues = body === undefined && method !== 'DELETE';
  const query = parameters.filter((parameter) => parameter.in === 'query');
  return query
    .filter((parameter) => parameter.required || (carriesValues && isValue(parameter)))
    .map(({ name, schema, required }) => ({ in: 'query', at: [name], name, isRequired: required, schema }));
}

/** A switch such as `dry_run` or `quiet` carries no value. */
function isValue({ schema }: Parameter): boolean {
  return ['string', 'integer', 'number'].includes(schema.type ?? '');
}

function bodySlots(
  { body }: Operation,
  nameOfBody: string,
  standIns: readonly (Schema | undefined)[],
): readonly Slot[] {
  if (body === undefined) return [];
  const isBlank = body.kind === 'patch' || (isObject(body.schema) && !hasFields(body.schema));
  const standIn = isBlank ? standIns.find((schema) => schema !== undefined && hasFields(schema)) : undefined;
  if (standIn !== undefined) return slotsIn(standIn, [], nameOfBody).map((slot) => ({ ...slot, isRequired: false }));
  return body.kind === 'patch' ? [] : slotsIn(body.schema, [], nameOfBody);
}

function isObject(schema: Schema): boolean {
  return (simplest(schema).type ?? 'object') === 'object';
}

function hasFields(schema: Schema): boolean {
  return writable(simplest(schema)).length > 0;
}

/** Looks into envelopes such as `{ data: {…} }`, so that each field in them can be set by itself. */
function slotsIn(given: Schema, at: Place, nameOfBody: string): readonly Slot[] {
  const schema = simplest(given);
  if (!isObject(given)) return [{ in: 'body', at, name: nameOfBody, isRequired: true, schema }];
  const properties = writable(schema);
  if (properties.length === 0) return [{ in: 'body', at: [...at, 'name'], name: 'name', isRequired: false, schema }];
  return properties.flatMap(([name, property]): readonly Slot[] => {
    const wraps = properties.length === 1 || isEnvelope(keyOf(name));
    const isOpened = wraps && property.properties.size > 0 && at.length < MAX_DEPTH;
    if (isOpened) return slotsIn(property, [...at, name], nameOfBody);
    return [{ in: 'body', at: [...at, name], name, isRequired: schema.required.has(name), schema: property }];
  });
}

/** Of several alternatives, the draft takes the first. */
export function simplest(schema: Schema): Schema {
  return schema.enum === undefined && schema.properties.size === 0 ? (schema.variants[0] ?? schema) : schema;
}

export function writable(schema: Schema): readonly (readonly [string, Schema])[] {
  const properties = [...schema.properties].filter(([, { readOnly }]) => !readOnly);
  return properties.map(([name, property]) => [name, simplest(property)]);
}
