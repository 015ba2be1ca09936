import {
  callOff,
  chooseTargets,
  FaultlineError,
  heeding,
  majoritySize,
  minoritySize,
  releaseNode,
  reserveNode,
  startLimitMs,
  waitUntil,
  whySilent,
  type Fault,
  type FaultEnd,
  type FaultKind,
  type FaultStart,
  type FaultValue,
  type Node,
  type ProgramEnd,
  type ProgramState,
  type Run,
  type TargetRule,
} from '../../src/internal.js';

/** The target sets for process faults. Faults that break the quorum are shorter, or the run would show very little. */
const TARGET_KINDS = {
  one: { whom: 'one node', lengthFactor: ({ cluster }: Run) => (cluster.nodes.length === 1 ? 0.5 : 1) },
  minority: { whom: 'the largest possible minority of the nodes', minNodes: 5, count: minoritySize, perTier: true },
  majority: { whom: 'a majority of the nodes', minNodes: 3, lengthFactor: 0.6, count: majoritySize, perTier: true },
  all: { whom: 'all nodes', minNodes: 2, lengthFactor: 0.5, count: (n: number) => n },
  leader: { whom: 'the leader', minNodes: 2, atLeader: true },
};

/** Returns those kinds with descriptions. For example, `targetKinds('Kills')` includes "Kills one node." */
export function targetKinds(verb: string): Readonly<Record<string, FaultKind>> {
  return Object.fromEntries(
    Object.entries(TARGET_KINDS).map(([name, kind]) => [name, { ...kind, description: `${verb} ${kind.whom}.` }]),
  );
}

/** Evidence by node name. */
export type Findings = Map<string, string>;

/** A fault that is injected and healed node by node. `Held` is the state needed to heal one node. */
export abstract class NodeFault<Start extends FaultStart, Held = undefined> implements Fault {
  /** The nodes that still have to be healed. */
  protected readonly held = new Map<Node, Held>();
  /** Whether it had an effect, and the evidence. */
  protected observed = false;
  protected readonly findings: Findings = new Map();
  protected value: FaultValue;
  /** The evidence of healing if there was nothing to undo. */
  protected abstract readonly nothingHeld: string;

  constructor(
    protected readonly run: Run,
    protected readonly start: Start,
  ) {
    this.value = { kind: start.kind };
  }

  get inForce(): boolean {
    return this.held.size > 0;
  }

  abstract begin(signal: AbortSignal): Promise<FaultValue>;

  /** Heals one node and returns whether it is healthy. A node that stays in `held` is retried later. */
  protected abstract undo(node: Node, findings: Findings, signal: AbortSignal, held: Held): Promise<boolean>;

  async end(signal: AbortSignal): Promise<FaultEnd> {
    const findings: Findings = new Map();
    const well = await Promise.all([...this.held].map(([node, held]) => this.undo(node, findings, signal, held)));
    return {
      ...this.value,
      effect: { observed: this.observed, evidence: evidenceOf(this.findings) },
      healed: { observed: well.every(Boolean), evidence: well.length === 0 ? this.nothingHeld : evidenceOf(findings) },
    };
  }

  /** Chooses the targets and calls `harm` on them concurrently. Throws the first failure after all have finished. */
  protected async hit(
    rule: TargetRule,
    signal: AbortSignal,
    harm: (node: Node, i: number) => Promise<void>,
  ): Promise<void> {
    const { nodes, value } = await chooseTargets(this.run, this.start, rule, signal);
    this.value = value;
    const failure = (await Promise.allSettled(nodes.map(harm))).find((result) => result.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  }

  /** Reserves a node in order to bring it down. If it is down already or held by another fault, notes that instead. */
  protected reserve(node: Node, state: ProgramState, nemesis: string): boolean {
    const holder = reserveNode(node, nemesis, this);
    if (holder === undefined && state !== 'stopped') return true;
    releaseNode(node, this);
    this.findings.set(node.name, holder === undefined ? 'already stopped' : `held by the nemesis ${holder}`);
    return false;
  }

  protected heldNames(): readonly string[] {
    return [...this.held.keys()].map(({ name }) => name).sort();
  }
}

/** The nodes that can be brought down. */
export const ALIVE: TargetRule = { states: ['running', 'paused'], unreserved: true };

/** Kills a node whose files are about to be changed. Throws FaultlineError `still-running` if it could still write. */
export async function killForSure(node: Node): Promise<void> {
  await node.signal('SIGKILL');
  if ((await node.state()) !== 'stopped')
    throw new FaultlineError('still-running', `${node.name} is still running after SIGKILL`);
}

/** Formats per-node evidence, as in `n1, n3: gone; n2: already stopped`. */
export function evidenceOf(findings: ReadonlyMap<string, string>): string {
  const byFinding = new Map<string, string[]>();
  for (const [node, finding] of findings) byFinding.set(finding, [...(byFinding.get(finding) ?? []), node]);
  return [...byFinding].map(([finding, nodes]) => `${nodes.sort().join(', ')}: ${finding}`).join('; ');
}

/** The result of starting a node. */
export type Comeback =
  | { readonly kind: 'answers' }
  | { readonly kind: 'ended'; readonly end: ProgramEnd }
  | { readonly kind: 'silent'; readonly why: string };

/** Waits at most `timeoutMs` for a started node to respond or exit. */
export async function comebackOf(
  run: Run,
  node: Node,
  signal: AbortSignal,
  timeoutMs = startLimitMs(run.system),
): Promise<Comeback> {
  const over = new AbortController();
  const bounded = run.clock.within(timeoutMs, signal, over.signal);
  const answers = heeding(bounded, run.system.ready(node, run, bounded)).then((): Comeback => ({ kind: 'answers' }));
  const ended = waitUntil(`the end of ${node.name}`, () => node.lastEnd(), {
    clock: run.clock,
    timeoutMs,
    signal: bounded,
  }).then((end): Comeback => ({ kind: 'ended', end }));
  // An unresponsive node may be about to exit, and its exit status is more informative.
  const why = (error: unknown): string => whySilent(error, bounded, signal, run.system, timeoutMs);
  const silent = (error: unknown): Comeback => ({ kind: 'silent', why: why(error) });
  try {
    return await Promise.any([answers, ended]).catch((error: AggregateError) => silent(error.errors[0]));
  } finally {
    callOff(over);
    await Promise.allSettled([answers, ended]);
  }
}

/** Describes how a program exited, including its last log line. */
export function endWords({ code, signal, tail }: ProgramEnd): string {
  const last = tail.split('\n').at(-1) ?? '';
  return `${signal === null ? `exit code ${code ?? '?'}` : signal}${last === '' ? '' : `: ${last}`}`;
}

/** Returns `success` if the node responds. Otherwise returns `prefix` followed by the problem. */
export function comebackWords(comeback: Comeback, success: string, prefix = ''): string {
  if (comeback.kind === 'answers') return success;
  return prefix + (comeback.kind === 'ended' ? `ended: ${endWords(comeback.end)}` : `does not answer: ${comeback.why}`);
}
