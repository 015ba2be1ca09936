import { FaultlineError } from '../../../src/errors.js';
import type { OpError } from '../../../src/history/op.js';
import { errorOf } from '../broker-fields.js';
import { NAMES, renamed, withoutColons, type Fields } from '../fields.js';
import { typeCalled } from '../outcome.js';
import { isName, isText } from './layouts.js';
import type { Reader } from './reader.js';
import { FIELD, type Sample, type Variable } from './sample.js';

/** Records of further variants are left to the full parser. */
const MAX_VARIANTS = 1024;
/** Stands in for an error whose text cannot change what the record means. */
const ANY_ERROR: OpError = { code: 'any error' };

/** Says what the records mean that have these fields and this error. It may throw what the full reader does. */
export type Interpret<Meaning> = (fields: Fields, sample: Sample, error: OpError | undefined) => Meaning | undefined;

/**
 * The records that differ only in their variable values. Mostly they all mean the same. But the words of an error may
 * decide the outcome, and in Porcupine's records an empty value may stand for none. Such a shape has variants.
 */
export class Shape<Meaning> {
  /** What all its records mean, unless it has variants. */
  readonly meaning: Meaning | undefined;
  /** Whether the sampled record can be scanned. */
  readonly isUsual: boolean;
  readonly #sample: Sample;
  readonly #interpret: Interpret<Meaning>;
  readonly #error: Variable | undefined;
  readonly #errorDecides: boolean;
  /** The values that change the record's meaning if they are empty. */
  readonly #values: readonly Variable[];
  readonly #variants = new Map<number, Meaning | undefined>();

  constructor(sample: Sample, isNested: boolean, interpret: Interpret<Meaning>) {
    const { variables, fields } = sample;
    const type = typeCalled(renamed(fields, NAMES).type);
    const error = variables.find(({ field }) => field === FIELD.error);
    this.#sample = sample;
    this.#interpret = interpret;
    this.#error = error;
    this.#errorDecides = error !== undefined && type !== 'fail' && type !== 'info';
    this.#values = variables.filter(({ field }) => isNested && (field === FIELD.value || field === FIELD.result));

    const ofSample = this.#meaningWith(errorOf(error?.value), ({ value }) => value);
    const hasVariants = this.#errorDecides || this.#values.length > 0;
    this.meaning = hasVariants ? undefined : ofSample;
    // In Porcupine's records, the error 0 is none, and a collection may count as empty.
    const isPlainlyNested = this.#values.every(({ head }) => isName(head)) && (!error || isText(error.head));
    this.isUsual = ofSample !== undefined && (!isNested || isPlainlyNested);
  }

  /** What the record that was just read means. Undefined if it needs the full parser. */
  variantIn({ fields, errors, codes }: Reader): Meaning | undefined {
    const error = this.#errorDecides ? (fields[FIELD.error] as number) : 0;
    const valueOf = ({ field }: Variable): unknown => codes.decode(fields[field] as number);
    // A variant is numbered by its error, followed by one bit for each value that is not empty.
    let variant = error;
    for (const variable of this.#values) variant = 2 * variant + (valueOf(variable) ? 1 : 0);
    const variants = this.#variants;
    const known = variants.get(variant);
    if (known !== undefined || variants.has(variant) || variants.size === MAX_VARIANTS) return known;
    variants.set(variant, this.#meaningWith(errors.decode(error), valueOf));
    return variants.get(variant);
  }

  #meaningWith(written: OpError | undefined, valueOf: (variable: Variable) => unknown): Meaning | undefined {
    const standIn = this.#error === undefined ? undefined : ANY_ERROR;
    const error = this.#errorDecides ? written : standIn;
    const empty = this.#values.filter((variable) => !valueOf(variable));
    const byMarker = new Map(empty.map((variable) => [variable.marker, valueOf(variable)]));
    if (this.#error !== undefined) byMarker.set(this.#error.marker, error ?? '');
    const fields = this.#sample.fieldsWith(byMarker);
    // The colons of EDN that was converted to JSON would have to be taken off every value.
    if (withoutColons(fields) !== fields) return undefined;
    try {
      return this.#interpret(fields, this.#sample, error);
    } catch (refusal) {
      if (refusal instanceof FaultlineError) return undefined;
      throw refusal;
    }
  }
}
