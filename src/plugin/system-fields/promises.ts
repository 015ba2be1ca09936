import { z } from 'zod';
import { LOG_PATTERN_FIELDS, type LogPattern } from '../log-patterns.js';
import { METHOD } from '../shapes.js';
import { direct, flag, timeout, value, type Method } from './field.js';

type Reasons = Readonly<Record<string, string>>;
type ForWorkload<Options> = [options: Options, workload: string, nodes?: number];
type PowerAnswer<Options> = Method<[options: Options, nodes?: number], true | string>;

const REASONS = z.record(z.string().regex(/^\S+$/), z.string().min(1));
const POWER = z.custom((answer) => typeof answer === 'function' || isPowerAnswer(answer), {
  error: ({ input }) => `expected true, a reason or a function, but got ${JSON.stringify(input)}`,
});
export const POWER_HINT =
  'Use true if acknowledged writes survive a power failure. Otherwise give the reason and its cure, ' +
  'as in "it syncs once a second; set sync=always".';

export function isPowerAnswer(answer: unknown): answer is true | string {
  return answer === true || (typeof answer === 'string' && !/^\s*(true|false)?\s*$/.test(answer));
}

/** What the system guarantees, and what counts as its failure. */
export const promiseFields = <Options>() => ({
  /**
   * Returns a [promise](workloads.md#promises) that is weaker than linearizability or strict serializability, such as
   * that of replicas that lag behind.
   */
  promise: direct<[options: Options, workload?: string, nodes?: number], string | undefined>(
    "(options, workload, nodes) => 'monotonic-reads'",
  ),
  /** The time after the last fault within which every client must succeed again. */
  recoveryMs: timeout('300_000'),
  /**
   * Says whether a node keeps its data when its program exits. With `false`, faults that stop programs are skipped. It
   * is required if a write changes no file.
   */
  durable: flag(false),
  /**
   * Says that a system with `durable: false` survives [the loss of one node at a
   * time](../guide/your-own-system.md#a-store-in-memory). `settled` must throw until it could bear the next.
   */
  survivesOneLoss: flag(true),
  /**
   * Says that acknowledged writes survive a power failure, so that default runs include one. A string says why they do
   * not, and which setting would cure that. A function `(options, nodes)` may return either.
   */
  survivesPower: value<true | string | PowerAnswer<Options>, PowerAnswer<Options>>(POWER, 'true', {
    hint: POWER_HINT,
  }),
  /** Returns those of the data files that the program only appends to. Faults may leave torn writes in them. */
  appendOnlyFiles: direct<[files: readonly string[]], readonly string[]>(
    "(files) => files.filter((file) => file.endsWith('.wal'))",
  ),
  /**
   * Says that a node notices that its files are damaged or gone, and then does not vote. Plain Raft and Paxos do not
   * promise this, so only such systems get the sequence `amnesia` by default.
   */
  detectsDataLoss: flag(true),
  /**
   * Says whether another node can replace the primary. With `true`, a run whose faults should have caused a failover is
   * VALID only if one happened. With `false`, rounds do not wait for elections.
   */
  failover: flag(false),
  /**
   * Says that no term has two leaders, as in Raft and Paxos. A run is INVALID if `status` [shows
   * otherwise](../guide/leaders.md), so that must read `role` and `term` together. It may be a function of the options.
   */
  oneLeaderPerTerm: value<boolean | Method<[options: Options], boolean>>(z.union([z.boolean(), METHOD]), 'true', {
    hint: 'Set it to true or false. With true, define a status that returns { role, term }.',
  }),
  /**
   * Returns how many nodes suffice to serve every operation, which a simulation then tests. With `oneLeaderPerTerm` or
   * groups, it defaults to a majority.
   */
  quorum: direct<[options: Options, nodes: number], number>('(options, nodes) => nodes - 1'),
  /**
   * The nemeses and kinds of fault that the system is [not designed to
   * survive](../guide/your-own-system.md#faults-that-it-does-not-bear), each with the reason. No run gets them.
   */
  unbearable: value<Reasons>(REASONS, "{ partition: 'both sides take writes', 'power/all': 'it needs an operator' }", {
    hint: 'Name each fault as --nemesis does, as in unbearable: { "disk/truncate": "the reason" }.',
    adds: true,
  }),
  /** The nemeses that run only if `--nemesis` names them, each with the reason. */
  onlyIfNamed: value<Reasons>(REASONS, "{ clock: 'its leases need good clocks' }", { adds: true }),
  /** Regular expressions and strings for [lines of a log](../guide/reading-a-result.md) that make a run INVALID. */
  logPatterns: value<readonly LogPattern[]>(LOG_PATTERN_FIELDS.logPatterns, "[/^panic: /, 'Assertion failed']", {
    adds: true,
  }),
  /**
   * Lines that are no finding, although they match `logPatterns` or come before an exit. A signal or an exit code, as
   * in `exit code 75`, can be named too.
   */
  ignoredLogPatterns: value<readonly LogPattern[]>(LOG_PATTERN_FIELDS.ignoredLogPatterns, "['lost the quorum']", {
    adds: true,
  }),
  /** Says that its programs exit on any error when a fault takes away what they need, and count on a restart. */
  countsOnRestarts: flag(true),
  /**
   * Returns what to do after a run, such as the setting that cures a finding. The keys are kinds of finding, `invalid`
   * for any other violation, `valid`, and `zero-tail` for a node that does not start because its log ends in zeros.
   */
  advice: direct<ForWorkload<Options>, Reasons | undefined>(
    "(options, workload, nodes) => ({ invalid: 'Set sync=always.' })",
  ),
  /** Returns the SQL with which the workload's transactions begin, for the statements that a finding prints. */
  sqlBegin: direct<ForWorkload<Options>, string | undefined>("(options, workload, nodes) => 'BEGIN'"),
});
