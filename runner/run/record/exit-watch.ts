import { labelOf, type ChildDeath, type Node } from '../../../src/control/cluster.js';
import { getsClients } from '../../../src/control/tiers.js';
import { phaseOf, type ExitNote, type Phase } from '../../../src/history/notes.js';
import { joinedPatterns } from '../../../src/plugin/log-patterns.js';
import type { System } from '../../../src/plugin/system.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import {
  describeChildDeath,
  describeExit,
  describeExitAtStart,
  describeFailedStart,
  isFromOutside,
  type CrashRule,
} from '../../shared/exits.js';
import { lastLoggedMs } from '../../store/log-growth.js';
import { GONE_NOTE } from './gone-servers.js';
import type { Recording } from './recording.js';

/** An exit has its note after at most this long. */
export const EXIT_POLL_MS = 50;
const REPORT_MS = 500;
/** A program that lives this long after a stack trace has handled it. */
const QUIET_MS = 2000;
/** How long the entrypoint of a server may still be setting it up in the background once it is ready. */
const SETUP_MS = 10_000;

/** Makes each unexpected exit from now on an event of the history, and ends a run that such an exit has spoiled. */
export class ExitWatch implements Disposable {
  readonly #crash = new AbortController();
  /** Aborts at the first exit that ends a trial, because it is certainly no mistake in the user's setup. */
  readonly crashed: AbortSignal = this.#crash.signal;
  #seen: number;
  #isOver = false;
  #cancel: (() => void) | undefined;

  constructor(private readonly recording: Recording) {
    this.#seen = recording.run.cluster.unexpectedExits().length;
    this.#poll();
  }

  /** Also notes the deaths of processes whose wrapper lives on. */
  async watchChildren(): Promise<void> {
    const { plan, run } = this.recording;
    // The servers that faultline knows exit, or say so, if one of their forks dies.
    const includesForks = plan.logPatterns?.deaths !== undefined;
    const watch = async (node: Node): Promise<void> => {
      // An application is prepared before it starts.
      const setupMs = run.system.countsOnRestarts === true && getsClients(node) ? 0 : stretched(SETUP_MS);
      await node.watchChildren?.({ setupMs, includesForks, onDeath: (death) => this.#noteChild(node, death) });
    };
    await Promise.all(run.cluster.nodes.map(watch));
  }

  /** Notes the exits since the last look. */
  look(): void {
    const { run, recorder, recovering, restarts, signal } = this.recording;
    // An interrupt may reach the nodes too.
    if (signal.aborted) return;
    for (const exit of run.cluster.unexpectedExits().slice(this.#seen)) {
      this.#seen++;
      const usually = restarts.isStarting(exit.node, run.clock.now()) ? describeExitAtStart : describeExit;
      const describe = recovering.delete(exit.node) ? describeFailedStart : usually;
      const note = describe(exit, this.#ruleFor(exit.node));
      recorder.note('monitor', 'exit', note);
      if (isFromOutside(note)) this.#endIfSpoiled(note);
      if (note.isCrash && !this.#mayBeSetUpWrong(note)) this.#crash.abort(new Error(`${note.node} crashed`));
    }
  }

  /** A client notices that a program is gone before the cluster has read its last output. */
  async awaitReports(): Promise<void> {
    const { run, signal } = this.recording;
    await run.clock.sleep(REPORT_MS, AbortSignal.any([signal, this.crashed])).catch(() => undefined);
    this.look();
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    this.#cancel?.();
  }

  #noteChild(node: Node, death: ChildDeath): void {
    const { name } = node;
    const { run, recorder, signal } = this.recording;
    if (this.#isOver || signal.aborted || this.#phase === 'done') return;
    const note = describeChildDeath(name, death, this.#ruleFor(name));
    if (note === undefined) return;
    recorder.note('monitor', 'exit', note);
    // A supervisor may kill a process that hangs, which spoils the run only if that costs data.
    if (isFromOutside(note) && !survivesKills(node, run.system)) this.#endIfSpoiled(note);
  }

  /** A durable node bears a kill like any other fault of the load, but not while its recovery is being timed. */
  #endIfSpoiled({ node: name, how }: ExitNote): void {
    const { recording } = this;
    const { cluster, system, clock } = recording.run;
    const node = cluster.nodes.find((each) => each.name === name);
    if (node === undefined || !recording.goesOn || recording.hasProof) return;
    const isDurable = survivesKills(node, system);
    if (isDurable && this.#phase === 'load') return;
    const when = `at second ${Math.round(clock.now() / NS_PER_S)}`;
    const loss = isDurable ? '' : ', and may have lost its data';
    const words = `${labelOf(node)} was killed from outside (${how}) ${when}${loss}`;
    recording.recorder.note('runner', GONE_NOTE, words);
    recording.run.log(`ending the run: ${words}`);
    recording.halt(new Error(words));
    this.#crash.abort(new Error(words));
  }

  get #phase(): Phase | undefined {
    const start = this.recording.log.notes.findLast((op) => phaseOf(op) !== undefined);
    return start && phaseOf(start);
  }

  /** The nodes of a project may still be starting, and the trial of an application explains its exits itself. */
  #mayBeSetUpWrong({ node, mayBeDeliberate }: ExitNote): boolean {
    const { system, cluster } = this.recording.run;
    const isOfProject = cluster.nodes.some(({ name, instance }) => name === node && instance !== undefined);
    return system.countsOnRestarts === true || (isOfProject && mayBeDeliberate === true);
  }

  #ruleFor(node: string): CrashRule {
    const { system } = this.recording.run;
    return { ...joinedPatterns(system), countsOnRestarts: system.countsOnRestarts, wasQuiet: this.#wasQuiet(node) };
  }

  #wasQuiet(node: string): boolean {
    const { plan, sinks, run } = this.recording;
    const loggedMs = plan.world === undefined ? lastLoggedMs(sinks.runDir, node) : undefined;
    return loggedMs !== undefined && run.clock.wallMs() - loggedMs > stretched(QUIET_MS);
  }

  #poll(): void {
    this.look();
    this.#cancel = this.recording.run.clock.after(EXIT_POLL_MS, () => this.#poll());
  }
}

/** Whether nothing speaks against the data of a node outlasting its program. */
function survivesKills(node: Node, { durable, unbearable, onlyIfNamed }: System): boolean {
  const { whyNotStopped, tmpfs } = node.instance ?? {};
  const isUnsure = node.spare !== undefined || tmpfs !== undefined;
  return (
    durable !== false && !isUnsure && (whyNotStopped ?? unbearable?.['kill'] ?? onlyIfNamed?.['kill']) === undefined
  );
}
