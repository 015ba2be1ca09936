/** Valid and invalid uses of faultline/checkers. tests/library.slow.test.ts compiles them against the built types. */
import {
  anyOf,
  checkIsolation,
  checkLinearizable,
  checkPromise,
  defineModel,
  registerModel,
  wrong,
  type Explained,
  type HistoryEvent,
  type HistoryOperation,
  type Level,
  type Model,
  type Verdict,
} from 'faultline/checkers';

const events: readonly HistoryEvent[] = [{ process: 0, type: 'invoke', f: 'read' }];
const operations: HistoryOperation[] = [{ f: 'read', result: 1, start: 0, end: undefined }];

const light: Model<boolean> = defineModel({
  name: 'light',
  operations: { toggle: 'null -> whether it is on' },
  init: () => false,
  apply: (on: boolean) => ({ state: !on, result: !on }),
});

export const die: Model<number> = defineModel<number>({
  name: 'die',
  operations: { roll: 'null -> null', look: 'null -> the side' },
  init: () => 1,
  step(side, { f, known, result }) {
    if (f === 'roll') return anyOf([1, 2, 3, 4, 5, 6]);
    return !known || result === side ? side : wrong(`it shows ${side}`);
  },
});

export const valid: Verdict = checkLinearizable(events, light, { initial: true }).valid;
export const explained: readonly Explained[] = checkLinearizable(operations, registerModel).explained;
export const weaker = (level: Level): readonly number[] | undefined => checkPromise(level, events).anomalies[0]?.at;
export const causal: Verdict = checkIsolation(events, { promise: 'snapshot-isolation' }).levels.causal;

// @ts-expect-error an operation has a start
checkLinearizable([{ f: 'read' }], registerModel);
// @ts-expect-error there is no such type of event
checkLinearizable([{ process: 0, type: 'begin', f: 'read' }], registerModel);
// @ts-expect-error there is no such level
checkPromise('eventual', events);
// @ts-expect-error that promise is for registers
checkIsolation(events, { promise: 'cache' });
// @ts-expect-error a model has operations
defineModel({ name: 'nothing', init: () => 0, apply: (state: number) => ({ state }) });
