// A workload without a trial, whose only operation changes data.
import { defineModel, defineWorkload, gen } from 'faultline';

const model = defineModel({
  name: 'seat',
  operations: { book: 'null -> whether the seat was free' },
  init: () => false,
  apply: (sold) => ({ state: true, result: !sold }),
});

export default defineWorkload({
  name: 'seats',
  description: 'Books seats.',
  operations: model.operations,
  generator: () => gen.repeat((context) => ({ f: 'book', key: `seat-${Math.floor(context.draw(0) * 50)}` })),
  final: (run, keys) => gen.eachThread(gen.fromArray(keys.map((key) => gen.untilOk(gen.repeat({ f: 'book', key }))))),
  checkers: [{ checker: 'linearizable', options: { model } }],
});
