/** Reads the private fields of an object. JavaScript hides them, but the inspector of this thread can list them. */
import type { Runtime, Session } from 'node:inspector';

/** The name under which the inspector finds the slot, for a moment. */
const GLOBAL = 'faultline.privateFields';
/** The inspector keeps the objects of a group alive, so the group is released after this many reads. */
const GROUP = { name: 'private-fields', reads: 1000 };

let reader: Reader | undefined;

/** The values of an object's private fields, including the inherited ones, in the order of their declaration. */
export function privateFieldsOf(value: object): readonly unknown[] {
  reader ??= new Reader();
  return reader.read(value);
}

class Reader {
  /** The module is loaded only for models that need it. The session opens no port. */
  readonly #session: Session = new (process.getBuiltinModule('node:inspector').Session)();
  /** Passes values to and from the inspector. */
  readonly #slot: { value?: unknown } = {};
  readonly #slotId: string | undefined;
  #reads = 0;

  constructor() {
    this.#session.connect();
    Reflect.set(globalThis, GLOBAL, this.#slot);
    const expression = `globalThis['${GLOBAL}']`;
    this.#slotId = this.#post<Runtime.EvaluateReturnType>('Runtime.evaluate', { expression }).result.objectId;
    Reflect.deleteProperty(globalThis, GLOBAL);
  }

  read(value: object): readonly unknown[] {
    if (++this.#reads % GROUP.reads === 0) this.#post('Runtime.releaseObjectGroup', { objectGroup: GROUP.name });
    this.#slot.value = value;
    const { objectId } = this.#callOnSlot('function () { return this.value; }', []);
    const { privateProperties = [] } = this.#post<{ privateProperties?: { value?: Runtime.RemoteObject }[] }>(
      'Runtime.getProperties',
      { objectId, ownProperties: true },
    );
    // A private accessor has no value.
    const fields = privateProperties.flatMap((field) => field.value ?? []);
    if (fields.every((field) => 'value' in field)) return fields.map((field): unknown => field.value);
    this.#callOnSlot('function (...fields) { this.value = fields; }', fields);
    return this.#slot.value as readonly unknown[];
  }

  #callOnSlot(functionDeclaration: string, values: readonly Runtime.CallArgument[]): Runtime.RemoteObject {
    const call = { objectId: this.#slotId, functionDeclaration, arguments: values, objectGroup: GROUP.name };
    return this.#post<Runtime.CallFunctionOnReturnType>('Runtime.callFunctionOn', call).result;
  }

  /** A session with its own thread answers before `post` returns. */
  #post<R>(method: string, parameters: object): R {
    let answer: { readonly error: Error | null; readonly result: unknown } | undefined;
    this.#session.post(method, parameters, (error, result) => (answer = { error, result }));
    if (answer?.error !== null) throw new Error('cannot read the private fields of a state', { cause: answer?.error });
    return answer.result as R;
  }
}
