import { describe, expect, it } from 'vitest';
import { lastOutput, traceMessage } from './log-tail.js';

const times = (count: number, ...lines: string[]): string[] => Array.from({ length: count }, () => lines).flat();
const CHATTER = times(50, '2026-01-02 03:04:05 INFO serving');
const JAVA_FRAMES = times(40, '\tat org.example.Peer.run(Peer.java:92)');
const GOROUTINES = times(
  200,
  '',
  'goroutine 7 [select]:',
  'main.(*Node).run(0xc0000123, {0x1?, 0x2})',
  '\t/srv/a.go:7 +0x1d',
);
const PYTHON = ['Traceback (most recent call last):', ...times(30, '  File "/srv/a.py", line 7, in run', '    run()')];

/** The lines of each trace. A quote must have those that contain "quorum", and the last of them is its message. */
const TRACES = {
  Java: ['Exception in thread "main" java.io.IOException: no quorum', ...JAVA_FRAMES],
  'Java with causes': [
    '2026-01-02 03:04:06 ERROR cannot join the quorum',
    'java.lang.RuntimeException: quorum peer failed',
    ...JAVA_FRAMES,
    ...times(8, 'Caused by: java.lang.IllegalStateException: wrapped', ...JAVA_FRAMES, '\t... 3 more'),
    'Caused by: java.net.BindException: quorum port in use',
    ...JAVA_FRAMES,
    '\t... 12 common frames omitted',
    '2026-01-02 03:04:06 INFO exiting',
  ],
  'Java with a time on each line': ['WARN no quorum', ...JAVA_FRAMES].map((line) => `2026-01-02T03:04:06Z ${line}`),
  Go: ['panic: no quorum', '[signal SIGSEGV: code=0x1 addr=0x0]', ...GOROUTINES, 'exit status 2'],
  'Go with registers': ['fatal error: quorum map writes', ...GOROUTINES, ...times(21, 'rax    0x0')],
  'Go before a wrapper script': ['panic: no quorum', ...GOROUTINES, ...times(30, 'entrypoint: cleaning up')],
  Python: [...PYTHON, 'peers.Lost: no quorum'],
  'Python with a cause': [
    ...PYTHON,
    "KeyError: 'quorum'",
    '',
    'During handling of the above exception, another exception occurred:',
    '',
    ...PYTHON,
    'RuntimeError: no quorum',
  ],
  Node: [
    ...['/srv/a.js:7', '  throw error;', '  ^', '', 'Error: no quorum'],
    ...times(40, '    at run (/srv/a.js:7:3)'),
    ...["  code: 'LOST'", '}', '', 'Node.js v20.1.0'],
  ],
  Rust: [
    "thread 'quorum' panicked at src/main.rs:4:5:",
    'no quorum',
    'stack backtrace:',
    ...times(30, '   3: node::run', '             at ./src/main.rs:4:5'),
    'note: Some details are omitted, run with `RUST_BACKTRACE=full` for a verbose backtrace.',
  ],
  Erlang: [
    '=CRASH REPORT==== 2-Jan-2026::03:04:06 ===',
    ...['  crasher:', '    initial call: peer:init/1', '    pid: <0.9.0>', '    registered_name: []'],
    '    exception exit: no_quorum',
    ...times(40, '      in function  peer:init/1 (peer.erl, line 7)'),
  ],
  'Erlang with a time on each line': [
    ...['  crasher:', ...times(6, '    pid: <0.9.0>'), '    exception error: no_quorum'],
    ...times(40, '      in call from peer:init/1 (peer.erl, line 7)'),
  ].map((line) => `2026-01-02 03:04:06.100+00:00 [error] <0.9.0> ${line}`),
  'Elixir in color': ['\u001b[31m** (exit) no quorum', ...times(40, '\u001b[31m    (peer) lib/peer.ex:7: run/0')],
  Elixir: ['** (RuntimeError) no quorum', ...times(40, '    (peer 0.1.0) lib/peer.ex:7: Peer.run/0')],
  'C++': [
    "terminate called after throwing an instance of 'quorum_error'",
    '  what():  no quorum',
    ...times(40, '/usr/sbin/peerd(_ZN4Peer3runEv+0x2e) [0x55d0c0ffee]'),
  ],
  'C with a long crash report': [
    "peerd: peer.c:7: run: Assertion `quorum > 0' failed.",
    ...times(20, '#3  0x00005555 in run () at peer.c:7'),
    ...times(300, 'used_memory:1024'),
  ],
};

describe.each(Object.entries(TRACES))('a log that ends with a trace of %s', (_name, trace) => {
  const messages = trace.filter((line) => line.includes('quorum'));

  it.each(['\n', '\r\n'])('is quoted briefly, with the message (%j)', (end) => {
    for (const height of [8, 20]) {
      const shown = lastOutput([...CHATTER, ...trace, ''].join(end), height).split('\n');
      expect(shown).toEqual(expect.arrayContaining([...messages, trace.at(-1)]));
      expect(shown.length).toBeLessThanOrEqual(30);
    }
  });

  it('has that message as its cause', () => {
    expect(traceMessage(lastOutput([...CHATTER, ...trace].join('\n')))).toContain(messages.at(-1)?.trim());
  });
});

it('shortens the trace in a JSON line, and keeps the message behind it', () => {
  const line = JSON.stringify({ level: 'fatal', stack: GOROUTINES.join('\n'), msg: 'no "quorum"' });
  expect(JSON.parse(lastOutput(line))).toMatchObject({ level: 'fatal', msg: 'no "quorum"' });
  expect(lastOutput(line).length).toBeLessThan(300);
});

it('quotes the last lines of a log without a trace, and a short log as it is', () => {
  expect(lastOutput([...CHATTER, 'a', 'b', 'c', 'd'].join('\n'), 4)).toBe('a\nb\nc\nd');
  expect(lastOutput('a\n\n  b\n')).toBe('a\n\n  b');
  expect(lastOutput('')).toBe('');
});

it('does not blame a trace that another error follows', () => {
  expect(traceMessage([...TRACES.Java.slice(0, 5), 'FATAL: the port is in use'].join('\n'))).toBeUndefined();
  expect(traceMessage('got signal 15, stopping')).toBeUndefined();
});
