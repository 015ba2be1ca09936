/** The word `faultline` where it starts a command, and is not yet the end of a path or of `npx faultline`. */
const COMMAND = new RegExp(
  String.raw`faultline(?<![\w/\\.-]faultline|(?:npx|yarn|pnpm\s+exec)\s+faultline)(?= (test|plan|check|collect|enter|` +
    String.raw`replay|shrink|mutants|explore|convert|bugs|list|serve|doctor|image (build|list|remove)|clean|init|` +
    String.raw`schema|reference|schedules|worker|bundle)(?![\w/]))`,
  'g',
);

let invocation = 'faultline';

/** Sets what the user types to start this program, such as `npx faultline`. */
export function setInvocation(words: string): void {
  invocation = words;
}

export function currentInvocation(): string {
  return invocation;
}

/**
 * Makes the commands that a text mentions work when they are copied. Code, stored runs and JSON always say `faultline`;
 * the functions that lay out console text call this.
 */
export function runnable(text: string): string {
  return text.replace(COMMAND, () => invocation);
}

/** Like `runnable` for one command, whose arguments stay as they are. */
export function runnableCommand(command: string): string {
  return command.replace(/^faultline(?= )/, () => invocation);
}

/** Whether a backslash continues a command on the next line. Each shell of Windows has its own way instead. */
export function canContinueLines(): boolean {
  // Pages load this module too.
  const { process } = globalThis as { readonly process?: { readonly platform: string } };
  return process?.platform !== 'win32';
}
