import { setFlagsFromString } from 'node:v8';

/** How many bytes of a function's bytecode run before V8 considers optimizing it. The default is 67,584. */
const INTERRUPT_BUDGET = 800_000;

/**
 * Makes this process optimize only its hottest functions. A run keeps a thousand others warm. Node 20 has only its most
 * expensive compiler for them, which in a short run costs more processor time than it saves.
 */
export function optimizeLater(version = process.versions.v8, setFlag = setFlagsFromString): void {
  if (version.startsWith('11.')) setFlag(`--interrupt-budget=${INTERRUPT_BUDGET}`);
}
