/** Guesses the values of texts, numbers and booleans. In an action they depend on `n`. */
import type { Schema } from '../../document/types.js';
import { isScalar } from '../data.js';
import { shaped } from '../plan/helpers.js';
import { call, constant, type Scalar, text, type Value } from '../plan/plan.js';
import { anyOf, isPlural, wordsOf } from '../words.js';
import { contactFor, isAddress } from './contacts.js';
import { type Guess, uniqueText } from './scope.js';
import {
  fits,
  LARGE_NUMBER_SHAPE,
  roomyShapesFor,
  shapesFor,
  SHORT_ID_SHAPE,
  UUID_SHAPE,
  wordsInPattern,
} from './shapes.js';

const LARGEST_N = 110;
/** It is far above the ids that a database counts up, and twelve times as much still fits into 31 bits. */
const HUGE_UNIT = 173_205_000;
/** It is in the future, but before the end of MySQL's timestamps. */
const YEAR = 2036;
const TIME = 'T03:47:19';
const ODD_WORD = 'qzxvj';
const MAX_OPTIONS = 4;
const MAX_CONSTANT_LENGTH = 60;
/** A stock or a balance of this size lasts for a few calls. */
const AMOUNT_IN_SETUP = 5;
const LONGEST_TEXT = 'abcdefghij-0a1b2c3-000001-110';

const CODES = new Map([
  ['currency', ['USD', 'EUR']],
  ['country', ['US', 'DE']],
  ['language', ['en', 'de']],
  ['locale', ['en', 'de']],
  ['timezone', ['UTC', 'Europe/Berlin']],
]);

export const isNameWord = anyOf('name title slug key code label subject username handle sku identifier');
const isAmountWord = anyOf(`amount quantity qty count total price cost stock inventory capacity balance credit point
  score rating vote time duration limit`);
const isTimeWord = anyOf('at date time deadline timestamp');
const isEndWord = anyOf('end ends due until to expires expiry deadline');
const isColor = anyOf('color colour');
export const isStateWord = anyOf('state status');

function always(value: Scalar): Guess {
  return () => constant(value);
}

const roundText: Guess = uniqueText;

function ofShape(shape: string): Guess {
  return (scope) => call('shaped', constant(shape), uniqueText(scope));
}

const largeNumber: Guess = (scope) => call('number', ofShape(LARGE_NUMBER_SHAPE)(scope));

/** Values that no existing entity has as its id. */
export function unusedIds(schema: Schema): readonly Guess[] {
  if (isNumeric(schema)) return [largeNumber];
  if (schema.format === 'uuid') return [ofShape(UUID_SHAPE)];

  const ofShapes = fitting(roomyShapesFor(schema), schema);
  // A server may take only letters, whatever its document says.
  return [...(fits(LONGEST_TEXT, schema) ? [roundText, ...ofShapes.slice(0, 1)] : ofShapes), ofShape(UUID_SHAPE)];
}

export function isNumeric({ type }: Schema): boolean {
  return type === 'integer' || type === 'number';
}

/** Such a number is not taken for a reference, even if the API has a collection of that name. */
export function isAmount(name: string): boolean {
  return isAmountWord(wordsOf(name).at(-1));
}

export function scalarGuesses(name: string, schema: Schema): readonly Guess[] {
  if (schema.enum !== undefined) return choices(usable(schema.enum));
  const words = wordsInPattern(schema);
  if (words.length > 0) return choices(usable(words));
  if (schema.type === 'boolean') return [schema.default !== true, schema.default === true].map(always);
  const guesses = isNumeric(schema) ? numbersFor(name, schema) : texts(name, schema);
  // The server may be less strict than its document. If it is not, its refusal says what it wants.
  return guesses.length > 0 ? guesses : [roundText];
}

/** Some of the values that the document offers. */
export function usable(values: readonly unknown[]): readonly Scalar[] {
  const short = values.filter(isScalar).filter((value) => String(value).length <= MAX_CONSTANT_LENGTH);
  return short.filter((value) => value !== '' && !isAddress(value)).slice(0, MAX_OPTIONS);
}

/** Setup takes the first option, so an action with an `n` of 1 takes the second. */
function choices(options: readonly Scalar[]): readonly Guess[] {
  const [first, second] = options;
  if (first === undefined || second === undefined) return options.map(always);
  return options.map((option, i) => {
    const rotated = [...options.slice(i), ...options.slice(0, i)];
    return ({ stage }) => (stage === 'action' ? { kind: 'cycle', options: rotated } : constant(option));
  });
}

/**
 * Any small number may be an id. That of another round's entity would disturb that round. So a number of unknown
 * meaning is huge if it can be, and otherwise one of the first few.
 */
function numbersFor(name: string, schema: Schema): readonly Guess[] {
  // The server may want a number that no other entity has.
  const unique = schema.maximum === undefined || schema.maximum >= 2e9 ? [largeNumber] : [];
  const huge = [...hugeNumbers(schema), ...unique];
  const isMeasure = isAmount(name) || isPlural(name) || huge.length === 0;
  if (isMeasure) return [...numbers(schema), ...huge];
  return [...huge, ...firstNumbers(schema).slice(0, 1), ...usable(schema.examples).map(always)];
}

/** As with small numbers, what setup provides lasts for a few calls. */
function hugeNumbers({ minimum = 0, maximum = Infinity, multipleOf = 1 }: Schema): readonly Guess[] {
  const unit = multipleOf > 1 ? Math.ceil(HUGE_UNIT / multipleOf) * multipleOf : HUGE_UNIT;
  const supply = AMOUNT_IN_SETUP * unit;
  if (unit < minimum || supply > maximum) return [];
  const inAction: Value = multipleOf > 1 ? constant(unit) : { kind: 'n', plus: unit };
  return [({ stage }) => (stage === 'action' ? inAction : constant(supply))];
}

function numbers(schema: Schema): readonly Guess[] {
  const { least, step } = rangeOf(schema);
  const given = usable(schema.examples).map(always);
  if (step > 1 || least + LARGEST_N > (schema.maximum ?? Infinity)) return [...firstNumbers(schema), ...given];
  const counting: Guess = ({ stage }) =>
    stage === 'action' ? { kind: 'n', plus: least - 1 } : constant(least - 1 + AMOUNT_IN_SETUP);
  return [counting, ...given, always(least)];
}

function firstNumbers(schema: Schema): readonly Guess[] {
  const { least, step } = rangeOf(schema);
  const options = [0, 1, 2].map((i) => least + i * step).filter((option) => option <= (schema.maximum ?? Infinity));
  return choices(options.length > 0 ? options : [schema.minimum ?? 1]);
}

function rangeOf({ minimum = 1, maximum = Infinity, multipleOf = 1 }: Schema): { least: number; step: number } {
  const step = Math.max(multipleOf, 1);
  return { least: Math.ceil(Math.max(minimum, Math.min(1, maximum - 1)) / step) * step, step };
}

function texts(name: string, schema: Schema): readonly Guess[] {
  const { format, description = '' } = schema;
  const words = wordsOf(name);
  const last = words.at(-1);
  const given = usable([...schema.examples, schema.default]).map(always);
  if (format === 'date') return days(name);
  if (format === 'date-time') return moments(name);
  if (format === 'time') return [(scope) => text('12:', twoDigits(scope), ':00')];
  if (format === 'uuid') return [ofShape(UUID_SHAPE)];
  if (format === 'decimal') return [(scope) => text(twoDigits(scope), '.00')];
  const contact = contactFor(name, schema);
  if (contact !== undefined) return [contact, roundText];
  if (format === 'byte' || /base ?64/i.test(`${words.join('')} ${description}`))
    return [(scope) => call('base64', uniqueText(scope)), roundText];
  if (isColor(last)) return ['#3b7d', '3b7d'].map((start) => (scope) => text(start, twoDigits(scope)));
  const codes = CODES.get(words.filter((word) => word !== 'code').at(-1) ?? '');
  if (codes !== undefined) return [...given.slice(0, 1), ...choices(codes), roundText];
  if (isTimeWord(last)) return [...moments(name).slice(0, 1), ...days(name), roundText];
  if (isStateWord(last)) return [...given, ...choices(['open', 'closed']).slice(0, 1), roundText];
  const ofShapes = fitting(shapesFor(schema), schema).slice(0, 2);
  if (isNameWord(last)) return names(schema);
  if (fits(LONGEST_TEXT, schema)) return [roundText, ...given, ...ofShapes.slice(0, 1)];
  return [...shortTexts(schema), ...ofShapes, ...given];
}

/** Such a text is the same in every round, and so can be compared, which most shaped values cannot. */
function shortTexts(schema: Schema): readonly Guess[] {
  if (fits(`${ODD_WORD}10`, schema)) return [(scope) => text(ODD_WORD, twoDigits(scope))];
  return fits('v10', schema) ? [(scope) => text('v', twoDigits(scope))] : [];
}

/** There is no example among them, because every round needs a name of its own. */
function names(schema: Schema): readonly Guess[] {
  const ofShapes = fitting(roomyShapesFor(schema), schema).slice(0, 2);
  if (fits(LONGEST_TEXT, schema)) return [roundText, ...ofShapes];
  const short = [...fitting([SHORT_ID_SHAPE], schema), ...ofShapes];
  const [first] = short;
  const [inAction] = shortTexts(schema);
  if (first === undefined || inAction === undefined) return short;
  return [(scope) => (scope.stage === 'action' ? inAction : first)(scope), ...short];
}

function fitting(shapes: readonly string[], schema: Schema): readonly Guess[] {
  return shapes.filter((shape) => ['1', '2'].every((seed) => fits(shaped(shape, seed), schema))).map(ofShape);
}

/** From 10 to 29, so that it is also a day of the month. */
function twoDigits({ stage }: Parameters<Guess>[0]): Value | string {
  return stage === 'action' ? { kind: 'n', plus: 10, modulo: 20 } : '10';
}

function days(name: string): readonly Guess[] {
  return [day(name, '')];
}

function moments(name: string): readonly Guess[] {
  return [day(name, `${TIME}Z`), day(name, TIME)];
}

/** An end comes after a start. */
function day(name: string, time: string): Guess {
  const month = wordsOf(name).some(isEndWord) ? '06' : '05';
  return (scope) => text(`${YEAR}-${month}-`, twoDigits(scope), time);
}
