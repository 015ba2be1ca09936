import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MODELS } from '../../checkers/model-table.js';
import { EXIT } from '../../src/internal.js';
import { run } from '../support/command.js';
import { historyOf, SAMPLES, type Done } from '../support/sample-histories.js';

type Options = Readonly<Record<string, string | true | undefined>>;

// The advice comes from many thousands of refusals, whose stack traces would take much of the time.
const { stackTraceLimit } = Error;
beforeAll(() => void (Error.stackTraceLimit = 0));
afterAll(() => void (Error.stackTraceLimit = stackTraceLimit));

/** Most advice leads to the same few options, and some models share a sample. */
const known = new Map<string, ReturnType<typeof checkAnew>>();

function check(history: string, options: Options): ReturnType<typeof checkAnew> {
  const flags = Object.entries(options).filter(([, value]) => value !== undefined);
  const id = `${flags.map(String).sort().join(' ')} ${history}`;
  const ran = known.get(id) ?? checkAnew(history, options);
  known.set(id, ran);
  return ran;
}

async function checkAnew(history: string, options: Options) {
  const flags = Object.entries(options).flatMap(([name, value]) =>
    value === undefined ? [] : value === true ? `--${name}` : [`--${name}`, value],
  );
  const { code, out, err } = await run(['check', '-', ...flags], history, { COLUMNS: '110' });
  return { code, out, said: `${out} ${err}`.replace(/\s+/g, ' ') };
}

/** The options after doing what a message says. Of several models, it takes the one at `choice`. */
function followed(options: Options, said: string, choice: 0 | -1): Options {
  const steps = [...said.matchAll(/\b(use|add|remove) --(model|keyed|promise|init)((?:(?:,| or)? [\w+-]+)?)/gi)];
  const models = /use --model ([\w-]+(?:(?:,| or) (?!and |add |remove |use )[\w-]+)*)/i
    .exec(said)?.[1]
    ?.split(/, | or /);
  const changes = steps.map(([, verb = '', name = '', value = '']) => [
    name,
    /remove/i.test(verb) ? undefined : name === 'keyed' || (name === 'model' ? models?.at(choice) : value.trim()),
  ]);
  return { ...options, ...(Object.fromEntries(changes) as Options) };
}

const isStuck = ({ code, said }: Awaited<ReturnType<typeof check>>): boolean =>
  code === EXIT.usage || said.includes('does not fit the model');

describe('advice on the options of check', () => {
  it('has a sample of every model', () => expect(Object.keys(SAMPLES).sort()).toEqual(Object.keys(MODELS).sort()));

  const files = Object.entries(SAMPLES).flatMap(([model, operations]) => [
    { model, keyed: undefined, history: historyOf(operations) },
    ...(model === 'log' ? [] : [{ model, keyed: true as const, history: historyOf(operations, [7, 'k']) }]),
  ]);

  async function expectVerdictInTwoSteps({ model, keyed, history }: (typeof files)[number]): Promise<void> {
    expect((await check(history, { model, keyed })).code).toBe(EXIT.valid);
    // The models that know none of its operations all refuse it by their names, so they take turns.
    const turn = files.findIndex((file) => file.model === model && file.keyed === keyed) % 8;
    const others = Object.values(MODELS).flatMap(({ name, operations, transactions }, i) =>
      i % 8 === turn || transactions || SAMPLES[model]!.some(([f]) => f in operations) ? name : [],
    );
    const wrong: Options[] = [
      ...[...others, 'lin-kv', 'nonsense'].map((other) => ({ model: other })),
      { model: 'set', promise: 'eventual' },
      { model: 'register', promise: 'sequential' },
      { model: 'multi-register', promise: 'serializable' },
      { model: 'counter', promise: 'exactly-once' },
      { model: 'register', init: '3' },
      // The reader refuses a needless --keyed whatever the model is, so a few models stand for all.
    ].flatMap((options, i) => (keyed || i % 8 === 0 ? [options, { ...options, keyed: true }] : options));
    for (const [i, start] of wrong.entries()) {
      let [options, ran] = [start, await check(history, start)];
      for (let step = 0; step < 2 && isStuck(ran); step++) {
        options = followed(options, ran.said, i % 4 < 2 ? 0 : -1);
        ran = await check(history, options);
      }
      expect(isStuck(ran), `${JSON.stringify(start)} led to ${JSON.stringify(options)}: ${ran.said}`).toBe(false);
    }
  }

  // A history with keys has twice as many wrong starts, so most of those are left to the long tier.
  for (const file of files) {
    const tags = file.keyed && !['register', 'fifo-queue', 'list-append'].includes(file.model) ? ['long'] : [];
    it(`leads to a verdict on ${file.model} (keyed: ${file.keyed}) in two steps`, { tags }, () =>
      expectVerdictInTwoSteps(file),
    );
  }

  it.each(files.filter(({ keyed }) => keyed))('never accuses $model for want of --keyed', async (file) => {
    const { code, said } = await check(file.history, { model: file.model });
    if (code !== EXIT.valid) expect(said).toMatch(/Add --keyed to check each key as a separate/);
  });

  it.each(['set', 'counter', 'append-list', 'fifo-queue', 'queue', 'stack', 'priority-queue', 'mutex', 'kv'])(
    'refuses [key nil] for %s, with any promise',
    async (model) => {
      for (const promise of [undefined, ...Object.keys(MODELS[model]!.promises).slice(0, 1)]) {
        const { code, said } = await check(historyOf(SAMPLES[model]!, [1, 2]), { model, promise });
        expect([code, said]).toEqual([EXIT.usage, expect.stringContaining('a [key value] tuple')]);
      }
    },
  );

  it.each([
    ['lin-kv', 'cas-register', [1, 2], 'Use --model cas-register, and add --keyed'],
    [
      'set',
      'set',
      [
        ['users', 1],
        ['users', 2],
      ],
      'Add --keyed',
    ],
    ['txn-list-append', 'list-append', undefined, 'Use --model list-append.'],
    ['elle-rw-register', 'multi-register', undefined, 'Use --model multi-register.'],
    ['g-set', 'set', undefined, 'Use --model set, and add --promise eventual.'],
    ['pn-counter', 'counter', undefined, 'Use --model counter, and add --promise eventual.'],
    ['total-queue', 'fifo-queue', undefined, 'Use --model queue.'],
    ['kafka', 'log', undefined, 'Use --model log.'],
    ['regster', 'register', undefined, 'Use --model register.'],
    ['regster', 'multi-register', undefined, 'Use --model multi-register.'],
    ['list-append', 'multi-register', undefined, 'Use --model multi-register.'],
    ['constructor', 'set', undefined, 'Use --model set.'],
  ])('answers --model %s on a history of %s', async (model, sample, keys, advice) => {
    const { code, said } = await check(historyOf(SAMPLES[sample]!, keys), { model });
    expect([code, said]).toEqual([EXIT.usage, expect.stringContaining(advice)]);
  });

  it('answers the name of another tool on a format without real time', async () => {
    const { said } = await check('w(1,2,1,1)\nr(1,2,2,2)\n', { model: 'txn-rw-register' });
    expect(said).toContain('Use --model multi-register.');
  });

  it('offers no promises of a model that the history does not fit', async () => {
    const { said } = await check(historyOf(SAMPLES['list-append']!), { model: 'register', promise: 'serializable' });
    expect(said).toMatch(/model register Use --model list-append\. $/);
  });

  it('names the operation without a key, where --keyed would be refused too', async () => {
    const history = historyOf(SAMPLES['register']!, [1]) + historyOf([['write', 9]]);
    const { said } = await check(history, { model: 'register' });
    expect(said).toContain('But event 4 (write 9) has no key');
    expect(said).not.toContain('--keyed');
  });

  it('suggests no model that refuses the end of a long history', async () => {
    const adds = Array.from({ length: 20_001 }, (): Done => ['add', 1]);
    const { said } = await check(historyOf([['read', null, 0], ...adds, ['add', -1]]), { model: 'stack' });
    expect(said).toContain('Use --model counter.');
  });
});

describe('the question about an invalid history', () => {
  const ask = async (history: string, options: Options) => {
    const { code, out } = await check(history, { ...options, json: true });
    const { question } = JSON.parse(out) as { question?: { text: string; options: string[]; edit?: string } };
    // A question about what the options leave open withholds the verdict, and has an answer that restores it.
    const [, denial] = / add --(init|as-recorded)( null)?\.$/.exec(question?.text ?? '') ?? [];
    const isOpen = denial !== undefined;
    expect(code).toBe(isOpen ? EXIT.unknown : EXIT.invalid);
    const answered = isOpen && (await check(history, { ...options, [denial]: denial === 'init' ? 'null' : true }));
    if (answered) expect(answered.code).toBe(EXIT.invalid);
    return question;
  };
  /** `read>0 write:3`: the name, after a colon the argument, and after > the result. */
  const parsed = (text: string): readonly Done[] =>
    text.split(' ').map((word) => {
      const [, f = '', argument = 'null', result = argument] = /^([\w-]+)(?::([^>]+))?(?:>(.+))?$/.exec(word) ?? [];
      return [f, JSON.parse(argument), JSON.parse(result)];
    });

  it.each<[Options, string, string]>([
    [{ model: 'register' }, 'read>0 write:3 read>3', 'Does the register start at 0? Add --init 0.'],
    [{ model: 'register' }, 'read>"" write:"" read>""', `Add --init '""'.`],
    [{ model: 'register', init: '0' }, 'read write:3 read>3', 'Does the register start empty? Remove --init.'],
    [{ model: 'register', init: '0' }, 'read>7 write:3 read>3', 'Use --init 7.'],
    [{ model: 'cas-register' }, 'cas:[5,6] read>6', 'Add --init 5.'],
    [{ model: 'cas-register', promise: 'sequential' }, 'read>0 write:3 read>3', 'Add --init 0.'],
    [{ model: 'kv' }, 'get>"x" append:"y" get>"xy"', `Add --init '"x"'.`],
    [{ model: 'counter' }, 'add:2 read>102 add:1 read>103', 'Add --init 100.'],
    [{ model: 'counter', promise: 'eventual' }, 'read>50 add:1 read>51', 'Add --init 50.'],
    [{ model: 'set' }, 'read>[8,9] add:1 read>[1,8,9]', "Add --init '[8,9]'."],
    [{ model: 'append-list' }, 'read>[8] append:1 read>[8,1]', "Add --init '[8]'."],
    [{ model: 'fifo-queue' }, 'dequeue>8 enqueue:1 dequeue>9 dequeue>1', "Add --init '[8,9]'."],
    [{ model: 'stack' }, 'pop>9 push:1 pop>1 pop>8', "Add --init '[8,9]'."],
    [
      { model: 'bank', init: '9' },
      'read>[5,5] transfer:{"from":0,"to":1,"amount":1} read>[4,6]',
      "Use --init '[5,5]'.",
    ],
    [{ model: 'bank' }, 'read>[5,5] transfer:{"from":0,"to":1,"amount":6} read>[-1,11]', 'bank-with-overdraft'],
    [{ model: 'mutex' }, 'release acquire release', 'Add --init true.'],
    [{ model: 'multi-register' }, 'txn:[["r",1,null]]>[["r",1,0]] txn:[["w",1,2]]', 'Add --init 0.'],
    [{ model: 'multi-register' }, 'txn:[["r",1,null],["r",2,null]]>[["r",1,5],["r",2,6]]', `--init '{"1":5,"2":6}'`],
    [{ model: 'mutex' }, 'acquire:[1,"a"] acquire:[2,"b"] release:[1,"a"]', 'Add --keyed'],
    [{ model: 'register' }, 'write:[1,5] write:[2,6] read:[1,0]>[1,5]', 'Add --keyed'],
    [{ model: 'fifo-queue' }, 'enqueue:1 enqueue:2 dequeue>2 dequeue>1', 'Use --model unordered-queue.'],
    [{ model: 'fenced-mutex' }, 'acquire:2 release:2 acquire:1 release:1', 'Use --model owner-mutex.'],
    [{ model: 'owner-mutex' }, 'acquire:1 release:2 acquire:3 release:4', 'Use --model mutex.'],
  ])('%j on %s is answered by options that make it valid', async (options, operations, advice) => {
    const history = historyOf(parsed(operations));
    const question = await ask(history, options);
    expect(question?.text).toContain(advice);
    expect((await check(history, options)).said).toContain(question?.text);
    expect((await run(['check', '-', ...(question?.options ?? [])], history)).code).toBe(EXIT.valid);
  });

  it.each([
    ['fifo-queue', 'enqueue:2 enqueue:1 enqueue:3 dequeue>3 dequeue>1 dequeue>2', 'enqueue to push'],
    ['fifo-queue', 'enqueue:2 enqueue:1 enqueue:3 dequeue>1 dequeue>2 dequeue>3', 'enqueue to insert'],
    ['stack', 'push:2 push:1 push:3 pop>2 pop>1 pop>3', 'push to enqueue'],
    ['mutex', 'acquire acquire release release acquire release', 'only the outermost acquire'],
  ])('%s on %s needs another recording', async (model, operations, edit) => {
    expect((await ask(historyOf(parsed(operations)), { model }))?.edit).toContain(edit);
  });

  it.each([
    ['register', 'write:3 read>0', 'garbage after a write'],
    ['register', 'read>3 write:3', 'a read from the future'],
    ['register', 'read>0 write:3 read>0', 'a stale read besides'],
    ['cas-register', 'cas:[3,3] write:3 write:3', 'a value that only later writes have'],
    ['counter', 'add:1 read>2', 'an addition applied twice'],
    ['counter', 'add:5 read>0', 'a lost addition'],
    ['set', 'add:1 read>[1,9]', 'an element from nowhere'],
    ['fifo-queue', 'enqueue:1 dequeue', 'a lost element'],
    ['unordered-queue', 'enqueue:1 dequeue>9 dequeue>1', 'an element from nowhere'],
    ['mutex', 'acquire acquire', 'two grants'],
    ['owner-mutex', 'acquire:1 release:2 acquire:2 release:2', 'a release by another'],
    ['fenced-mutex', 'acquire>2 release:2 acquire>1 release:1', 'a token that goes back'],
    ['multi-register', 'txn:[["w",1,2]] txn:[["r",1,null]]>[["r",1,9]]', 'garbage after a write'],
  ])('%s on %s gets no excuse for %s', async (model, operations) => {
    const history = historyOf(parsed(operations));
    expect(await ask(history, { model })).toBeUndefined();
    expect((await check(history, { model })).said).not.toMatch(/--(init|keyed|model)/);
  });

  it('is checked on all of a long history, also if only a late key shows the start', async () => {
    const start = historyOf(SAMPLES['register']!, [1, 2]).repeat(5001) + historyOf([['read', null, 0]], ['late']);
    const options = { model: 'register', keyed: true, 'time-limit': '1h' } as const;
    expect((await ask(start, options))?.options).toEqual(['--model', 'register', '--keyed', '--init', '0']);
    expect(
      await ask(historyOf([['read', null, 0]], ['early']) + start + historyOf(parsed('write:4 read>0'), [3]), options),
    ).toBeUndefined();
  });
});
