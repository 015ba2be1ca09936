/** The one classifier of log lines, whatever the program and its language. */

const SELF_FENCING = /\b(self[- ]fenc(e|ed|ing)|fenc(e|ed|ing) (itself|myself|this node)|(was|is|been) fenced)\b/i;
const PORT_IN_USE = /address already in use|\bEADDRINUSE\b/i;
const DISK_TROUBLE = /no space left|disk (is )?full|input\/output error|\be(nospc|io)\b/i;

/** These kinds decide whether a death shows a bug, so they must not match what a healthy program prints. */
const PROOF = {
  /** A process has died, even if it was a child or a supervisor has replaced it. */
  death: [
    // The assertions of glibc and musl
    /: Assertion [`'].{1,500} failed|^Assertion failed: .* \(\S+: \S+: \d+\)$/,
    // Go
    /^panic: |^fatal error: (concurrent map|all goroutines|sync: |unexpected signal|stack overflow|fault)/,
    // Signal handlers, supervisors and shells
    /^(# +)?SIG(SEGV|BUS|ILL|FPE)(: | \(0x)|\bERROR: (Address|Memory)Sanitizer/,
    /\b(crashed|terminated|killed|exited|died|was sent)\b.{0,40}\b(SIG(SEGV|BUS|ILL|FPE)|signal:? (4|7|8|11))\b/i,
    /(^|: line \d+: +\d+ |Python error: )(Segmentation fault|Bus error|Illegal instruction)( {2}| \(core|$)/,
    /\bcode=(killed|dumped), status=(4|7|8|11)\//,
  ],
  /** The word of supervisord or gunicorn that a child has ended. The lines above it say why. */
  childExit: [
    /\bexited: \S+ \((?:exit status (?<code>\d+)|terminated by (?<signal>SIGABRT).*); not expected\)/,
    /\bWorker \(pid:\d+\) exited with code (?<code>\d+)/,
  ],
  /** The last line of a process that an uncaught error has ended. */
  lastLine: [/^Node\.js v[\d.]+$/],
  /** A thread or a request has died, and its process may live. */
  threadDeath: [/^(thread .* panicked at |Exception in thread )|\bhttp2?: panic serving /],
  /** A program may survive these lines, so they show a crash only together with its exit. */
  failure: [
    // A report may dump the context of an assertion first, under a heading that does not say which one has failed.
    /\bassert(ion)?\b.{0,500}\bfail(ed|ure)\b(?! \w+ context\W*$)/i,
    /^(Exception in thread .* |Caused by: )?[\w.]*AssertionError\b|\bCheck failed: /,
    /^terminate called |(^|[\s[])PANIC\b/,
    /(terminating (in do_boot|during boot)|Kernel pid terminated).*\{(assert\w*|badmatch|\w+_clause|line),/,
  ],
  /** The runtime says that nobody has caught the error of this trace. */
  uncaught: [/^(Node\.js v[\d.]+$|Exception in thread "main" |Unhandled exception\. |FATAL ERROR: )|error: +Uncaught /],
  /** A handler reports an abort, but not why the program gave up. */
  abort: [/\bcrashed by signal:? 6\b|^SIGABRT: /],
  /** Erlang ends because its supervisors have given up on a process, and the error of that process. */
  escalation: [/Kernel pid terminated.*\{application_terminated,/],
  processError: [/\{(assert\w*|badmatch|badarg|badarith|badkey|\w+_clause),/],
  /** Rust's panic only passes on that of another thread. */
  echo: [/`Err` value: (Any \{|PoisonError|JoinError|RecvError|SendError)/],
  /** The last words of a program whose thread or task has panicked. */
  ofPanic: [/\bpanic(ked)?\b/i],
  /** No program stops on purpose in these ways. Stored runs are judged by this kind and by `grave` again. */
  accident: [/assert|by signal:? (4|7|8|11)\b|SIG(SEGV|BUS|ILL|FPE)|runtime error|Sanitizer/i],
  grave: [/panic|assert|fatal/i],
  /** A mistake in the code, whatever else the message mentions. */
  slip: [
    /\b(Index|Key|Attribute|Name|Reference|NoMethod)Error\b|NullPointer|out ?of ?bounds|Cannot (read|set) prop/i,
    /\bTypeError\b(?!: (fetch failed|terminated))/,
  ],
  /** The runtime has run out of memory. */
  exhaustion: [/OutOfMemoryError|StackOverflowError|heap (out of memory|limit)|stack overflow/],
  /** Go or C++ reports an error that the program has raised itself. */
  thrown: [/^(panic: |terminate called )/],
  selfFencing: [SELF_FENCING],
  portInUse: [PORT_IN_USE],
  /** What a pause or a wrong clock can take from a node. */
  expiry: [SELF_FENCING, /\b(lease|leadership|election|quorum|majority|expir|heartbeat|watchdog|stall)/i],
  delay: [/\b(tim(e|ing)|deadline|paus|suspend|froze|clock|tick|late\b|too long)/i],
  diskTrouble: [DISK_TROUBLE],
  /** The message is about a peer, the network or the disk. That excuses nothing without a fault that fits. */
  blame: [
    SELF_FENCING,
    PORT_IN_USE,
    DISK_TROUBLE,
    /\b(quorum|majority)\b|\blost (the |its |our )?(lease|leadership|lock)\b|(lease|leadership|election) lost\b/i,
    /\b(lease|session) (has )?expired\b|\bremoved from (the )?cluster\b/i,
    /no such host|no route to host|server misbehaving|name resolution|lookup address/i,
    /\be(conn(refused|reset|aborted)|pipe|timedout|(host|net)unreach|notfound|ai_again)\b/i,
    /(Connect(ion)?\w*|Socket|Network\w*|Timeout|Communications|UnknownHost)(Error|Exception)|\bgaierror\b/,
    /\b(connection|socket|client)\b.{0,30}\b(refused|reset|closed|lost|terminated|ended)\b/i,
    /\b(connection|socket|client)\b.{0,30}\b(failed|aborted|broken|error|hang up)\b/i,
    /\b(lost|closed|terminating|bad)( the)? (connection|contact)/i,
    /(not|n't|(failed|unable) to) (connect|reach)|disconnected/i,
    /broken pipe|timed out|(timeout|deadline) (expired|exceeded)|(connect\w*|read|request|i\/o) timeout/i,
    /\b(service|server|peer|cluster|database|code =)( is)? ?unavailable/i,
    /(host|peer|is) unreachable|\w tcp \S+:\d|": EOF/i,
    /gone away|system is (starting|shutting)|is loading|\{(error,)?(timeout|closed|nodedown|noconnection)\b/i,
    /fetch failed|failed to boot/i,
  ],
} as const;

/** The parts of a stack trace. Only a frame shows that there is one. */
const TRACE = {
  frame: [
    // Java, Node, .NET and Rust. A frame may lose its indentation if it has its own timestamp.
    /^\s*at (async |new )?\S+( \[as \S+\])?( ?\(.*\)|:\d+)|^\(Use `node --trace-uncaught|^thread .* panicked at /,
    // Go, Python and Ruby
    /^goroutine \d+ .*\[|^\s+\S+\.(go|s):\d+|^[\s|]*File ".*", line \d|^\s*(from )?\S+:\d+:in [`']/,
    // C, C++ and PHP: gdb and the sanitizers, glog, glibc
    /^\s*(#\d+ +(0x|\S+\(\d+\)|\{main\})|(@|\d+:) +0x)|\) ?\[0x[\da-f]+\]$/,
    // Erlang and Elixir
    /\{line,\d+\}|\.erl(, line |:)\d+\)|^\s.*\.exs?:\d+: /,
  ],
  pythonFrame: [/^[\s|]*File "/],
  /** Python's trace begins where its error was caught. With this frame first, it has unwound the whole program. */
  outermost: [/, in (<module>|_run_module_as_main)$/],
  inTrace: [
    /^(\s|Caused by: |… [\d,]+ lines omitted|[}\]]$|\.\.\. \d+ |#\d+ |Node\.js v[\d.]+$|-+ Native stack)/,
    /^(\[signal |runtime stack:|panic\(|created by |PC=0x|[a-z]\w{1,5} +0x[\da-f]+$|[\w/-]+\.[\w(]\S*(\(.*\))?$)/,
    /^(Traceback \(|During handling of |The above exception |[Ss]tack (back)?trace:|note: .*RUST_BACKTRACE)/,
    /^(Emitted 'error' |\*\* (Last message|When |Reason for|Stacktrace|Client |\{))/,
  ],
  /** Begins a trace of its own, unless it follows a `link` of Python. */
  opening: [/^(Traceback \(|thread .* panicked at )/],
  link: [/^(During handling of |The above exception )/],
  /** The next line gives the reason. */
  heading: [/\b(PANIC|ASSERTION FAILED)\W*$|panicked at .*:$|^terminate called after|^\*\* Reason for termination ==$/],
  /** Names an error. */
  exception: [
    // Such as `TypeError: x`, `Error [ERR_X]: x`, `java.sql.SQLException: x`, and `NoMethodError (x)` in Rails.
    /(?<![\w.])[\w.\\]{0,200}(Error|Exception)( \[\w+\])?:( |$)|(^|[\] ])[A-Z]\w*(Error|Exception) \(/,
    // The classes of Python and Ruby, whatever their names.
    /^([a-z_]\w*\.)+[A-Z]\w+(\.\w+)?: |(^|[\] ])([A-Z]\w*::)+[A-Z]\w*(: | \()|:\d+:in .* \([A-Z][\w:]+\)$/,
    // PHP with Laravel and Symfony, Go, NestJS and Elixir.
    /\b\w+\.(ERROR|CRITICAL|EMERGENCY): |PHP (Fatal|Parse) error|^panic: |\[Exceptions?Handler\] |^\*\* \(/,
    // Java, Erlang and C++, and an error without a message.
    /^(Caused by: |Exception in thread |[\w.$]*(Error|Exception)$)|^\s*(\[cause\]|exception (exit|error)|what\(\)): /,
  ],
  /** A frame or source code that mentions an error, or an error that is not the trace's own. */
  aside: [/^[\s|]+(at|raise|throw|except|return|Suppressed:) |^throw /],
  /** What a runtime, a package manager or a shell adds once the program has ended. */
  trailer: [
    /^(npm (ERR!|error) (?!Missing)|error Command failed|info Visit |\[nodemon\]|make: \*)|ELIFECYCLE/,
    /^(Exception ignored |Crash dump is |exit status \d+$)|(^|: line \d+: +\d+ )Aborted\b/,
  ],
} as const;

/** These kinds only choose what to show, so they may guess. */
const QUOTE = {
  /** Says why a program ended. A crash report in any form may follow. */
  fatal: [
    ...PROOF.death,
    /^(fatal error: |SIG[A-Z]+: |thread .* panicked at |terminate called |Kernel pid terminated|FATAL ERROR: )/,
    /\b(got|crashed by) signal:? (4|6|7|8|11)\b|\bAssertion .* failed|\bCheck failed: |\bASSERTION FAILED\b/,
  ],
  /** May be the reason for a signal. */
  lastWords: [/fatal|abort|^F\d{4} /i],
  broken: [/corrupt|panic|fatal assertion|assertion fail/i],
  error: [/(error|exception)\b|\b(fatal|panic|critical)/i],
  errorLevel: [/\b(ERROR|FATAL|PANIC)\b/],
  /** Less than an error, unless there is nothing else. */
  complaint: [/\b(failed|cannot|denied|not found)\b/i],
  warning: [/\b(warn(ing)?|wrn|err|crit|fail(ure)?|unable)\b/i],
  /** Has a word such as "error", but says nothing new. A request's status repeats what the client has seen. */
  noise: [
    /Internal Server Error(: \/\S*| in .*)?$|\b(GET|POST|PUT|PATCH|DELETE) \/\S*( HTTP\/[\d.]+)?"? [1-5]\d\d\b/,
    /Warning\b|\b(WARN|WARNING|DEBUG|STATEMENT)\b|\b(0|no|without) errors?\b|\berror"?[:=] ?(null|nil|false)\b/,
    /^\s+(from|File) |^(#\d+|Traceback) |Worker failed to boot|HaltServer/,
  ],
} as const;

const KINDS = { ...PROOF, ...TRACE, ...QUOTE };
export type LineKind = keyof typeof KINDS;

/** Whether a line without colors is of one of these kinds. */
export function isLine(line: string | undefined, ...kinds: readonly LineKind[]): boolean {
  return line !== undefined && kinds.some((kind) => KINDS[kind].some((pattern) => pattern.test(line)));
}

export function patternsOf(...kinds: readonly LineKind[]): readonly RegExp[] {
  return kinds.flatMap((kind) => KINDS[kind]);
}

/** The function in a frame of a native stack trace, as glibc prints it. */
export function functionOfFrame(line: string): string | undefined {
  return /\((\w+)\+0x[\da-f]+\)/.exec(line)?.[1];
}
