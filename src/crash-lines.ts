/** What programs print when they crash, whatever the system. */

/** Each of these lines proves that a process has died, even if it was a child or a supervisor has replaced it. */
export const DEATH_LINES: readonly RegExp[] = [
  // The assertions of glibc and musl
  /: Assertion [`'].{1,500} failed|^Assertion failed: .* \(\S+: \S+: \d+\)$/,
  // Go
  /^panic: |^fatal error: (concurrent map|all goroutines|sync: |unexpected signal|stack overflow|fault)/,
  /^SIG(SEGV|BUS|ILL|FPE): /,
  /\bERROR: (Address|Memory)Sanitizer/,
  // The signal handlers of servers and of the JVM
  /\b(crashed|terminated) by signal:? (4|7|8|11)\b|^# +SIG(SEGV|BUS|ILL|FPE) /,
];

/** A program may survive these lines, so they show a crash only together with its exit. */
const FAILURE_LINES: readonly RegExp[] = [
  // A report may dump the context of an assertion first, under a heading that does not say which one has failed.
  /\bassert(ion)?\b.{0,500}\bfail(ed|ure)\b(?! \w+ context\W*$)/i,
  /^(Exception in thread .* |Caused by: )?[\w.]*AssertionError\b|\bCheck failed: |\bcrashed by signal:? 6\b/,
  /^thread .* panicked at |^terminate called |^SIGABRT: |(^|[\s[])PANIC\b/,
];

/** A correct node may panic or abort once it must no longer serve. */
const FENCING_LINES: readonly RegExp[] = [
  /\b(self[- ]fenc(e|ed|ing)|fenc(e|ed|ing) (itself|myself|this node)|(was|is|been) fenced)\b/i,
  /\blost (the |its |our )?(quorum|lease|leadership|lock)\b|(quorum|lease|leadership|election) lost\b/i,
  /\b(lease|session) (has )?expired\b|\bremoved from (the )?cluster\b/i,
];

/** It may also give up on its surroundings, and count on being restarted. */
const SURROUNDINGS_LINES: readonly RegExp[] = [
  /connection (refused|reset|timed out)|i\/o timeout|deadline exceeded|address already in use/i,
  /no such host|no route to host|network is unreachable|server misbehaving|name resolution|lookup address/i,
  /out ?of ?memory|cannot allocate memory|memory allocation of|bad_alloc|too many open files/i,
];

/** A frame of a native stack trace, as glibc prints it. */
const NAMED_FRAME = /\((\w+)\+0x[\da-f]+\)/;

export function functionOfFrame(line: string): string | undefined {
  return NAMED_FRAME.exec(line)?.[1];
}

export function isDeathLine(line: string): boolean {
  return DEATH_LINES.some((pattern) => pattern.test(line));
}

export function isCrashLine(line: string): boolean {
  return isDeathLine(line) || FAILURE_LINES.some((pattern) => pattern.test(line));
}

/** No program stops on purpose in these ways, whatever it has logged before. */
export function isAccident(line: string): boolean {
  return /assert|by signal:? (4|7|8|11)\b|SIG(SEGV|BUS|ILL|FPE)|runtime error|Sanitizer/i.test(line);
}

export function isFencingLine(line: string): boolean {
  return FENCING_LINES.some((pattern) => pattern.test(line));
}

export function soundsDeliberate(line: string): boolean {
  return isFencingLine(line) || SURROUNDINGS_LINES.some((pattern) => pattern.test(line));
}
