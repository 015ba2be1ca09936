import { setFlagsFromString } from 'node:v8';

/**
 * Flags of V8 11, each with its default. A simulation keeps a thousand functions warm and none of them hot. Node 20 has
 * only its most expensive compiler for them, which takes a third of a search's processor time. Without these passes,
 * it takes half as long and the code is about as fast.
 *
 * The flags change while V8 compiles in the background, so each must be safe to change in the middle of a compilation.
 * `--max-inlined-bytecode-size` is not: V8 aborts the process if a function that it chose to inline becomes too large.
 */
const FLAGS = [
  ['--no-turbo-escape', '--turbo-escape'],
  ['--no-turbo-loop-peeling', '--turbo-loop-peeling'],
  ['--no-turbo-splitting', '--turbo-splitting'],
  ['--no-turbo-move-optimization', '--turbo-move-optimization'],
  ['--no-turbo-store-elimination', '--turbo-store-elimination'],
  ['--max-inlined-bytecode-size-cumulative=400', '--max-inlined-bytecode-size-cumulative=920'],
  // The threads of a search already use every core.
  ['--no-parallel-scavenge', '--parallel-scavenge'],
  // Otherwise the garbage of finished runs grows to three times the size of the live data.
  ['--heap-growing-percent=100', '--heap-growing-percent=0'],
] as const;

/** How many bytes of a function's bytecode run before V8 11 considers optimizing it. The default is 67,584. */
const INTERRUPT_BUDGET = 800_000;

/** Tunes the whole process for simulations until the result is disposed of. Other versions of V8 are left alone. */
export function tuneEngine(version = process.versions.v8, setFlag = setFlagsFromString): Disposable {
  const flags = version.startsWith('11.') ? FLAGS : [];
  for (const [tuned] of flags) setFlag(tuned);
  return { [Symbol.dispose]: () => flags.forEach(([, usual]) => setFlag(usual)) };
}

/** Makes this process optimize only its hottest functions. In a short run, the others would not repay the effort. */
export function optimizeLater(version = process.versions.v8, setFlag = setFlagsFromString): void {
  if (version.startsWith('11.')) setFlag(`--interrupt-budget=${INTERRUPT_BUDGET}`);
}
