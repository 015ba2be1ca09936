import {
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
} from '../../src/index.js';

/** Whom a fault of programs hits. Faults that leave no quorum are shorter, or a run has little to show. */
const TARGET_KINDS = {
  one: { whom: 'one node', lengthFactor: ({ cluster }: Run) => (cluster.nodes.length === 1 ? 0.5 : 1) },
  minority: { whom: 'as many nodes as leave a majority', minNodes: 5, count: minoritySize },
  majority: { whom: 'a majority of the nodes', minNodes: 3, lengthFactor: 0.6, count: majoritySize },
  all: { whom: 'all nodes', minNodes: 2, lengthFactor: 0.5, count: (n: number) => n },
  leader: { whom: 'the leader', minNodes: 2, atLeader: true },
};

/** Those kinds with their descriptions: `targetKinds('Kills')` gives "Kills one node." and so on. */
export function targetKinds(verb: string): Readonly<Record<string, FaultKind>> {
  return Object.fromEntries(
    Object.entries(TARGET_KINDS).map(([name, kind]) => [name, { ...kind, description: `${verb} ${kind.whom}.` }]),
  );
}

/** What was seen, by the name of the node. */
export type Findings = Map<string, string>;

/** A fault that is done to some nodes and undone on each of them. `Held`: what it must remember to undo it on one. */
export abstract class NodeFault<Start extends FaultStart, Held = undefined> implements Fault {
  /** The nodes on which it is still to be undone. */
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

  /** Undoes it on one node, and returns whether the node is well. One that stays in `held` is tried again later. */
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

  /** Chooses the targets and harms all at once. The first failure is thrown when all are done. */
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
    this.findings.set(node.name, holder === undefined ? 'already stopped' : `in the hands of ${holder}`);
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
  if ((await node.state()) !== 'stopped') throw new FaultlineError('still-running', `${node.name} runs after SIGKILL`);
}

/** Findings on several nodes as evidence: `n1, n3: gone; n2: already stopped`. */
export function evidenceOf(findings: ReadonlyMap<string, string>): string {
  const byFinding = new Map<string, string[]>();
  for (const [node, finding] of findings) byFinding.set(finding, [...(byFinding.get(finding) ?? []), node]);
  return [...byFinding].map(([finding, nodes]) => `${nodes.sort().join(', ')}: ${finding}`).join('; ');
}

/** What became of a node that was started. */
export type Comeback =
  | { readonly kind: 'answers' }
  | { readonly kind: 'ended'; readonly end: ProgramEnd }
  | { readonly kind: 'silent'; readonly why: string };

/** Waits until a started node answers or has ended, but no longer than `timeoutMs`. */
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
  // One that does not answer may be about to end: its end says more.
  const why = (error: unknown): string => whySilent(error, bounded, signal, run.system, timeoutMs);
  const silent = (error: unknown): Comeback => ({ kind: 'silent', why: why(error) });
  try {
    return await Promise.any([answers, ended]).catch((error: AggregateError) => silent(error.errors[0]));
  } finally {
    over.abort();
    await Promise.allSettled([answers, ended]);
  }
}

/** How a program ended, with its last word. */
export function endWords({ code, signal, tail }: ProgramEnd): string {
  const last = tail.split('\n').at(-1) ?? '';
  return `${signal === null ? `exit code ${code ?? '?'}` : signal}${last === '' ? '' : `: ${last}`}`;
}

/** A comeback as evidence: `success` if the node answers, or else what went wrong, after `prefix`. */
export function comebackWords(comeback: Comeback, success: string, prefix = ''): string {
  if (comeback.kind === 'answers') return success;
  return prefix + (comeback.kind === 'ended' ? `ended: ${endWords(comeback.end)}` : `does not answer: ${comeback.why}`);
}
