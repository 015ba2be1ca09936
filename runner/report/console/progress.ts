import type { TraitsByNemesis } from '../../../src/history/harm.js';
import { isRunnerNote, NEWS, type Phase } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS, NS_PER_S, realClock, type Clock } from '../../../src/time/clock.js';
import {
  clip,
  clipWords,
  formatDuration,
  plural,
  printableLines,
  showCount,
  showTime,
  wrap,
} from '../../shared/text.js';
import { painter, type Paint } from '../../shared/style.js';
import { termWords } from '../../analysis/notes.js';
import type { NodeNames } from '../../store/node-names.js';
import { plainFault } from './plain-faults.js';
import { Tally } from './tally.js';

/** Where progress is written, and how. */
export interface ProgressOptions {
  /** Writes text verbatim, including newlines. */
  write(text: string): void;
  /** If set, it gets the progress as one line several times a second, and nothing is written. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** Whether the output is a terminal, where lines can be redrawn. */
  readonly terminal: boolean;
  /** Returns the current width in characters. */
  readonly columns: () => number;
  /** The maximum length of a line in a log. Defaults to no limit. */
  readonly logWidth?: number;
  readonly color: boolean;
  /** The length of the load phase in milliseconds. */
  readonly totalMs: number;
  /** Whether the rounds decide how long the load lasts, so that `totalMs` is only the first estimate. */
  readonly isOpenEnded?: boolean;
  /** Whether the load ends with its last round, so that `totalMs` is only a limit. */
  readonly playsOnce?: boolean | undefined;
  /** What the nodes are called. Defaults to n1, n2 and so on. */
  readonly names?: NodeNames;
  readonly traits?: TraitsByNemesis | undefined;
  /** Defaults to the real clock. */
  readonly clock?: Clock;
}

export const REDRAW_MS = 200;
/** The pause between lines in a log. Some CI services end a job that is silent for ten minutes. */
const MIN_PAUSE_NS = 10 * NS_PER_S;
const MAX_PAUSE_NS = 540 * NS_PER_S;
const PROGRESS_PAUSE_NS = 60 * NS_PER_S;
/** The window over which the displayed rate is measured. */
const RATE_NS = NS_PER_S;
const LONGEST_IN_SECONDS_MS = 20 * 60_000;
/** The last calls of a load end a little after its time. */
const OVERRUN_MS = 2000;
const LABELS: Readonly<Record<Phase, string>> = {
  provision: 'starting the cluster',
  step: 'stepping',
  load: 'testing',
  heal: 'healing all faults',
  core: 'testing a quorum',
  final: 'checking recovery',
  done: 'done',
};

/** Whether a log gets another line of progress. The pauses grow, so that even an hour adds only ten lines. */
export function isLineDue(started: number, lastPrinted: number, now: number): boolean {
  return now - lastPrinted >= Math.min(MAX_PAUSE_NS, Math.max(MIN_PAUSE_NS, 2 * (lastPrinted - started)));
}

/** Shows the progress of a run, as a redrawn block on a terminal or as occasional lines in a log. */
export class Progress {
  readonly #options: ProgressOptions;
  readonly #clock: Clock;
  readonly #paint: Paint;
  readonly #tally: Tally;
  readonly #timer: NodeJS.Timeout;
  #phase: Phase | undefined;
  #phaseStarted = 0;
  #limitMs = 0;
  readonly #started: number;
  #lastPrinted: number;
  #drawn = 0;
  #rate = 0;
  #sample = { time: 0, done: 0 };
  #ended = false;
  #wait: { readonly lines: readonly string[]; readonly what: string; isPrinted: boolean } | undefined;

  constructor(options: ProgressOptions) {
    this.#options = options;
    this.#tally = new Tally(options.names, (nemesis, note, names) => plainFault(nemesis, note, names, options.traits));
    this.#clock = options.clock ?? realClock();
    this.#paint = painter(options.color);
    this.#started = this.#lastPrinted = this.#clock.now();
    this.#timer = setInterval(() => this.#tick(), REDRAW_MS);
    this.#timer.unref();
  }

  phase(name: Phase, limitMs = 0): void {
    this.#limitMs = limitMs;
    this.#phase = name;
    this.#wait = undefined;
    this.#phaseStarted = this.#clock.now();
    this.#tick();
  }

  /** Sets what the start is waiting for. */
  waiting(what: string): void {
    if (this.#phase === 'provision' && what !== this.#wait?.what)
      this.#wait = { what, lines: printableLines(`waiting for ${what}`), isPrinted: false };
  }

  /** Counts an event. The timer does the drawing. */
  event(op: Op): void {
    this.#tally.add(op);
    if (isRunnerNote(op, NEWS)) this.#announce(String(op.value));
  }

  /** Runs beside each other share the screen, and have only one line each. */
  #announce(line: string): void {
    if (this.#options.onLine === undefined) this.#options.write(`${this.#erase()}${printableLines(line).join(' ')}\n`);
  }

  /** Stops and erases the block to make room for the summary. Idempotent. */
  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    clearInterval(this.#timer);
    this.#options.onLine?.('checking');
    if (this.#options.terminal) this.#options.write(this.#erase());
  }

  #tick(): void {
    if (this.#phase === undefined || this.#ended) return;
    this.#measure();
    if (this.#options.onLine !== undefined) return this.#options.onLine(this.#line(this.#phase));
    if (!this.#options.terminal) {
      const hasNews = this.#wait?.isPrinted === false && this.#clock.now() - this.#lastPrinted >= MIN_PAUSE_NS;
      if (!hasNews && !this.#isProgressDue() && !isLineDue(this.#started, this.#lastPrinted, this.#clock.now())) return;
      if (this.#wait !== undefined) this.#wait.isPrinted = true;
      this.#lastPrinted = this.#clock.now();
      this.#options.write(`${this.#logLines(this.#phase).join('\n  ')}\n`);
      return;
    }
    const lines = this.#block(this.#phase);
    this.#options.write(`${this.#erase()}${lines.join('\n')}\n`);
    this.#drawn = lines.length;
  }

  /** A workload that reports its progress gets a line every minute, and later each time that the run grows by half. */
  #isProgressDue(): boolean {
    const pauseNs = Math.max(PROGRESS_PAUSE_NS, (this.#lastPrinted - this.#started) / 2);
    return this.#tally.progress !== undefined && this.#clock.now() - this.#lastPrinted >= pauseNs;
  }

  #measure(): void {
    const now = this.#clock.now();
    const { ok, fail, info } = this.#tally;
    const done = ok + fail + info;
    const elapsed = now - this.#sample.time;
    if (elapsed < RATE_NS) return;
    this.#rate = ((done - this.#sample.done) * NS_PER_S) / elapsed;
    this.#sample = { time: now, done };
  }

  #erase(): string {
    const up = this.#options.columns() > 0 && this.#drawn > 0 ? `\u001b[${this.#drawn}A` : '';
    this.#drawn = 0;
    return up === '' ? '' : `${up}\r\u001b[J`;
  }

  #elapsedMs(): number {
    return (this.#clock.now() - this.#phaseStarted) / NS_PER_MS;
  }

  /** The expected length of the load. Each round corrects it. */
  #load(): { readonly ms: number; readonly words: string } {
    const { totalMs, isOpenEnded = false, playsOnce } = this.#options;
    // A workload that reports its progress may get more time for it.
    const isStretched = this.#tally.progress !== undefined && this.#elapsedMs() > totalMs + OVERRUN_MS;
    if (isStretched) return { ms: this.#elapsedMs(), words: `at least ${timeText(totalMs)}` };
    if (!isOpenEnded) return { ms: totalMs, words: `${playsOnce ? 'at most ' : ''}${timeText(totalMs)}` };
    const ms = Math.max(this.#tally.loadMs ?? totalMs, this.#elapsedMs());
    return { ms, words: `about ${timeText(ms)}` };
  }

  #timeInPhase(): string {
    const elapsed = this.#elapsedMs();
    return timeText(elapsed) + (elapsed < this.#limitMs ? ` of at most ${timeText(this.#limitMs)}` : '');
  }

  /** Formats the progress as a single line for logs. */
  #line(phase: Phase): string {
    const { leader, ledGroups, faults, names, progress } = this.#tally;
    const time =
      phase === 'load'
        ? ` ${timeText(Math.min(this.#elapsedMs(), this.#load().ms))} of ${this.#load().words}`
        : ` ${this.#timeInPhase()}`;
    const ofSystem = leader === undefined ? '' : ` · leader ${names.of(leader.node)}`;
    const leads = ledGroups === undefined ? ofSystem : `${ofSystem} · ${ledGroups}`;
    const inForce = [...faults.values()].map(({ words }) => words).join('; ') || 'none';
    const counts = phase === 'provision' ? '' : ` · calls: ${this.#outcomes()}${leads} · faults: ${inForce}`;
    const ofWorkload = progress === undefined ? '' : ` · ${progress}`;
    return [
      printableLines(`${LABELS[phase]}${time}${ofWorkload}${counts}`).join(' '),
      ...(this.#wait?.lines ?? []),
    ].join(' · ');
  }

  /** If the line is too long for the log, the parts that do not fit go on a second line. */
  #logLines(phase: Phase): readonly string[] {
    const { logWidth = Infinity } = this.#options;
    const line = this.#line(phase);
    const last = line.lastIndexOf(' · ', logWidth);
    if (line.length <= logWidth || last === -1) return [clipWords(line, logWidth)];
    return [clipWords(line.slice(0, last), logWidth), clipWords(line.slice(last + 3), logWidth - 2)];
  }

  #block(phase: Phase): readonly string[] {
    const waits = this.#wait?.lines.slice(0, 3).flatMap((line) => wrap(line, this.#options.columns() - 9).slice(0, 2));
    if (phase === 'provision') return this.#rows('phase', [this.#bar(phase), ...(waits ?? [])]);
    const tally = this.#tally;
    const events = tally.recent(3).map(({ time, words }) => `${at(time)}  ${words}`);
    const faults = [...tally.faults.values()].map(
      ({ time, words }) => `${words}, for ${timeText((tally.time - time) / NS_PER_MS)}`,
    );
    return [
      ...this.#rows('phase', [this.#bar(phase), ...(tally.progress === undefined ? [] : [tally.progress])]),
      ...this.#rows('calls', [`${this.#outcomes()} · ${showCount(this.#rate)} per second`]),
      ...this.#leaderRows(),
      ...this.#rows('faults', faults.length === 0 ? ['none active'] : faults),
      ...this.#rows('events', events.length === 0 ? ['none yet'] : events),
    ];
  }

  #leaderRows(): readonly string[] {
    const { leader, leaders, groups, names } = this.#tally;
    const changes = leaders > 1 ? `, after ${plural(leaders - 1, 'leader change')}` : '';
    const words = leader === undefined ? 'none known' : names.of(leader.node) + termWords(leader) + changes;
    const ofSystem = this.#rows('leader', [words]);
    if (groups.size === 0) return ofSystem;
    // The row may be too short for all groups, so those without a leader come first.
    const ofGroups = [...groups]
      .sort(([, a], [, b]) => Number(a !== undefined) - Number(b !== undefined))
      .map(([group, node]) => `${group}: ${node === undefined ? 'none' : names.of(node)}`);
    return [...(leaders === 0 ? [] : ofSystem), ...this.#rows('leaders', [ofGroups.join(' · ')])];
  }

  /** Formats labeled rows. The last column stays empty, because a terminal may wrap there. */
  #rows(label: string, texts: readonly string[]): readonly string[] {
    const room = Math.max(8, this.#options.columns() - 1) - 8;
    return texts.map(
      (text, i) =>
        `${this.#paint('dim', (i === 0 ? label : '').padEnd(8))}${clip(printableLines(text).join(' '), room)}`,
    );
  }

  #bar(phase: Phase): string {
    const elapsed = this.#elapsedMs();
    if (phase !== 'load') return `${LABELS[phase]}  ${this.#timeInPhase()}`;
    const { ms, words } = this.#load();
    const share = Math.min(1, ms <= 0 ? 1 : elapsed / ms);
    const width = Math.max(0, Math.min(30, this.#options.columns() - 41 - words.length));
    const filled = Math.round(share * width);
    return (
      `${LABELS.load}  ${'█'.repeat(filled)}${'░'.repeat(width - filled)}  ${timeText(elapsed)} of ` +
      `${words}, ${timeText(Math.max(0, ms - elapsed))} left`
    );
  }

  #outcomes(): string {
    const { ok, refused, fail, info, open } = this.#tally;
    const ended = `${showCount(ok + refused)} answered, ${showCount(fail - refused)} failed`;
    return `${ended}, ${showCount(info)} unknown, ${showCount(open)} pending`;
  }
}

/** Shows up to 20 minutes in seconds, and a longer time in minutes and hours. */
function timeText(ms: number): string {
  return ms <= LONGEST_IN_SECONDS_MS ? showTime(ms * NS_PER_MS, 0) : formatDuration(ms);
}

function at(time: number): string {
  return showTime(time, 1).padStart(8);
}
