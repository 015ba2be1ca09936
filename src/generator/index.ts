/**
 * # Generators
 *
 * A generator decides which operation runs next, on which thread, and when. It is an immutable value. Polling it with
 * `next(context)` has no side effects and always returns the same result for the same context. The result includes
 * `rest`, the generator to use from then on. Because there is no hidden state, a plan can be previewed, simulated in a
 * test, and repeated from a seed.
 *
 * The simplest generator is an operation literal, which runs once:
 *
 *     { f: 'read' }                                      read
 *     concat({ f: 'read' }, { f: 'write', value: 1 })    read, write 1
 *     repeat({ f: 'read' }, 3)                           read, read, read
 *     limit(100, repeat({ f: 'read' }))                  100 reads
 *
 * A function produces operations until it returns undefined. It must be pure, so it takes its randomness from the
 * context. `draw(k)` returns a number in [0, 1) that depends on the seed, k, and the position in the generator tree.
 * Every call of the function has its own position:
 *
 *     const write = (context) => ({ f: 'write', value: Math.floor(context.draw(0) * 5) });
 *     mix([repeat({ f: 'read' }), write], [2, 1])        two reads per write, in random order
 *
 * Some combinators control timing. Times are in milliseconds, counted from the generator's first poll:
 *
 *     stagger(10, ops)                                   100 per second on average, at random times
 *     timeLimit(30_000, stagger(10, ops))                the same, for 30 seconds
 *     concat({ f: 'start' }, sleep(5000), { f: 'stop' }) five seconds apart
 *
 * Operations run on threads. Client threads are numbered from 0, and each nemesis has a thread too. A thread runs one
 * operation at a time. By default an operation goes to a random free thread, but you can route it:
 *
 *     any(clients(ops), onNemesis('partition', faults))  side by side, each on its own threads
 *     reserve([[2, writes], [1, cas]], reads)            two threads write, one does cas, all others read
 *     eachThread({ f: 'read' })                          every thread reads once
 *
 * There are two ways to sequence generators. `concat(a, b)` starts b as soon as a is exhausted, while a's last
 * operations may still be in progress. `phases(a, b)` waits for them to complete:
 *
 *     phases(load, clients(eachThread({ f: 'read' })))   final reads, after the load has finished
 *
 * A generator can react to events. The interpreter passes it every invocation and completion on its threads:
 *
 *     untilOk(repeat({ f: 'read' }))                     reads until one succeeds
 *     withState(0, (n, event) => ..., (n) => ...)        operations based on a state that events update
 *
 * An invocation is reported when it actually happens, which is late if the client has to connect first. Until then,
 * only `rest` knows that the operation was emitted.
 *
 * To write a combinator, keep its state in fields and return a new instance as `rest`. Poll children with `ask`, which
 * hides operations that are not due yet. Keep the `rest` of a pending child, because it may record when the wait began.
 * Forward events with `tell`. If the combinator draws random numbers or has several children, pass `context.at(i)` to
 * child i and count your own draws. This keeps the parts independent, so a seed produces the same faults whatever the
 * clients do.
 *
 * Generators as pure values with `op` and `update` come from Jepsen (jepsen.generator). Both designs descend from the
 * generators of Claessen and Hughes's QuickCheck.
 */
export type { Generator, GeneratorContext, Next, OpDraft, ThreadId, ThreadPredicate } from './types.js';
export { fromFunction, lift, op, type OpFunction, type OpSpec, type Source } from './source.js';
export { ask, assign, pending, soonest, tell, tellAll, type AssignedDraft, type Branch, type Soonest } from './ask.js';
export { concat, fromArray, fromIterable, phases, synchronize } from './concat.js';
export { cycle, repeat } from './cycle.js';
export { limit, timeLimit } from './limit.js';
export { delay, stagger, sleep } from './pace.js';
export { mix } from './mix.js';
export { any } from './any.js';
export { clients, isClientThread, nemesisThread, onNemesis, onThreads } from './route.js';
export { reserve } from './reserve.js';
export { eachThread } from './each.js';
export { untilOk } from './until-ok.js';
export { onUpdate, withState } from './state.js';
export { validate } from './validate.js';
export { Schedule, type Decision, type ScheduleOptions } from './schedule.js';
export {
  simulate,
  type SimulatedCall,
  type SimulatedOutcome,
  type Simulation,
  type SimulationOptions,
} from './simulate.js';
