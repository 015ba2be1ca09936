import { BANK, gen, type Generator, type Workload } from '../../src/internal.js';
import { perClient, untilOk } from '../shared/final-phase.js';
import { withLongReaders } from '../shared/long-readers.js';

const { accounts, balance } = BANK;
const OPENED: readonly number[] = Array.from({ length: accounts }, () => balance);
/** Large enough to empty an account often, so that two transfers compete for its last money. */
const MAX_AMOUNT = balance / 2;
const BALANCES = { f: 'balances', value: null };
/** Balances do not show how far a replica has come, so the final reads give it time to catch up. */
const CATCH_UP_MS = 1000;
const OPENING = `accounts 0 to ${accounts - 1}, each with ${balance}`;
const PAID = { expected: [true], when: 'although the money was there', hint: 'Return true after the commit.' };

/** Moves money between the accounts of one bank, which the client's setup opens, and reads all balances. */
export const bankWorkload: Workload = {
  name: 'bank',
  description:
    'Transfers money between accounts and reads all balances. The total must never change, which needs at least ' +
    `snapshot isolation. The client's setup opens ${OPENING}.`,
  operations: {
    transfer: {
      meaning: '{ from, to, amount } -> the same; fails with insufficient-funds if `from` has less than `amount`',
      parameters: ['{ from, to, amount }'],
      keyless: true,
      refusal: 'insufficient-funds',
    },
    balances: {
      meaning: 'null -> all balances, as a list or as an object by account',
      readOnly: true,
      parameters: [],
      keyless: true,
      result: 'list',
    },
  },
  rate: 500,
  concurrency: 6,
  generator: (run) => withLongReaders(run, transfersAndReads(), () => BALANCES),
  final: (run) =>
    perClient(run, (thread) =>
      gen.concat(
        // An empty account refuses, so each attempt tries the next one.
        untilOk((attempt) => transfer((thread + attempt) % accounts, 0, 1)),
        gen.sleep(CATCH_UP_MS),
        untilOk(() => BALANCES),
      ),
    ),
  audits: true,
  checkers: [{ checker: 'bank', options: { model: 'bank', init: OPENED } }],
  // There is only one bank, so the trial must leave it as it is.
  trial: [
    showing(
      OPENED,
      'before any transfer',
      `setup must delete all accounts and open ${OPENING}. Return the balances in order.`,
    ),
    {
      ...transfer(0, 0, 1_000_000),
      expected: [false],
      when: 'for more money than the account has',
      hint: 'transfer must read the balance of `from` in its transaction, and return false if it is too low.',
    },
    showing(OPENED, 'after a refused transfer', 'A transfer that returns false must roll back.'),
    { f: 'transfer', value: { from: 0, to: 1, amount: 30 }, ...PAID },
    showing(
      OPENED.with(0, balance - 30).with(1, balance + 30),
      'after a transfer of 30 from account 0 to 1',
      "transfer must change both accounts and commit. Convert what the driver returns: '100' + 30 is '10030'.",
    ),
    { f: 'transfer', value: { from: 1, to: 0, amount: 30 }, ...PAID },
    showing(OPENED, 'after a transfer there and back', 'transfer must subtract from `from`, and add to `to`.'),
  ],
  onlyIfGrouped: true,
};

function transfersAndReads(): Generator {
  return gen.withState(
    null,
    () => null,
    (_, context) => {
      const below = (limit: number, draw: number): number => Math.floor(context.draw(draw) * limit);
      return below(2, 0) === 0
        ? BALANCES
        : transfer(below(accounts, 1), below(accounts - 1, 2), 1 + below(MAX_AMOUNT, 3));
    },
  );
}

/** A transfer to the account that comes after `from` and `skipped` others. */
function transfer(from: number, skipped: number, amount: number) {
  return { f: 'transfer', value: { from, to: (from + 1 + skipped) % accounts, amount } };
}

function showing(balances: readonly number[], when: string, hint: string) {
  return { ...BALANCES, expected: [balances, Object.fromEntries(balances.entries())], when, hint };
}
