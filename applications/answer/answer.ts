/** Says for each failed test of an application what was special about its round, and words the verdict of the run. */
import {
  andList,
  APP_WORKLOAD,
  capitalized,
  counts,
  decisiveFindings,
  defined,
  fateWords,
  faultClause,
  formatDuration,
  hasEarlierRead,
  hitSpans,
  messageWords,
  NodeNames,
  operationCount,
  plural,
  shellWord,
  showCount,
  showSpan,
  type Evidence,
  type Headline,
  type HitSpan,
  type Plan,
  type StoredResults,
  type Subject,
  type TestResult,
  type TestStep,
} from '../../runner/index.js';
import type { RecordedFault } from '../../src/history/faults.js';
import { groupBy } from '../../src/history/group-by.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { READ, SETUP } from '../file.js';
import { AFTER_LEASE_MS } from '../play/pause-watch.js';

const AFTER_PASS = 'A pass is a sample. To try other timings and faults, add --runs 3.';
const AFTER_PASS_AT = 'A pass is a sample: a longer --time finds rarer races.';
const FOR_FAULTS = 'To test under faults, use --compose.';
const AFTER_LOST_LEASE =
  'If a lock expired during the pause, make the write depend on a version or a fencing token. ' +
  'To get to this fault sooner, add --schedule longest-pause.';
const FOR_LATE_JOBS =
  'If the application only needs more time, export settleMs. A queue may take an hour to deliver a job again.';
const AFTER_STANDSTILL =
  'See in the logs of your services whether a worker has stopped or has failed to reconnect. ' +
  'If it only needs more time, export settleMs.';
/** A read that comes this long after the other calls belongs to the end of the run. */
const LATE_NS = 3000 * NS_PER_MS;
/** If this many failures were to be expected, chance gives none in one case of twenty. */
const TELLING_FAILURES = 3;

/** `usual` is the headline that any run would get. It stays if the application was stuck or too little was tested. */
export function applicationAnswer(
  plan: Plan,
  { results, history }: Evidence,
  usual: Headline,
): Headline & Pick<StoredResults, 'tests'> {
  const { tests: checked, obstacles = [] } = results.checkers.find(({ name }) => name === APP_WORKLOAD)?.details ?? {};
  if (checked === undefined) return usual;
  const names = NodeNames.ofPlan(plan);
  // A kill has its effect before its start is complete.
  const faults = history.faults
    .filter(({ effect }) => effect?.observed !== false)
    .map((fault) => ({ ...fault, from: history.onsetOf(fault) }));
  const tests = (checked as readonly TestResult[]).map((test) => diagnosed(test, faults, names));
  const decisive = new Set(decisiveFindings(results).map(({ kind }) => kind));
  const failed = tests.filter(({ name, verdict }) => verdict === 'invalid' && decisive.has(name));
  const ofStepping = steppingAdvice(plan, obstacles as readonly string[], tests);
  const [first, second] = failed;
  if (first !== undefined) {
    const headline =
      second === undefined ? usual.headline : `${failed.length} tests failed: ${andList(namesOf(failed), 8)}.`;
    const narrowing = tests.length > 1 && `To run only one test, add --tests ${shellWord(first.name)}.`;
    const advice = [narrowing, scenarioAdvice(tests), ofStepping].filter(Boolean).join(' ') || undefined;
    return { headline, ...defined({ advice, stuck: usual.stuck }), tests };
  }
  if (results.verdict !== 'valid') return { ...usual, tests };
  const counted = results.faults.filter(counts).length;
  const under = counted === 0 ? 'without faults' : `under ${plural(counted, 'fault')}`;
  const headline = `${plural(tests.length, 'test')} passed, in ${plural(operationCount(results), 'call')} ${under}.`;
  const ofScenarios = scenarioAdvice(tests);
  const isOutOfReach = plan.ownership.processes === 'out-of-reach';
  const sentences = isOutOfReach
    ? [ofScenarios ?? AFTER_PASS_AT, ofStepping, FOR_FAULTS]
    : [ofScenarios, ofStepping, AFTER_PASS];
  return { headline, advice: sentences.filter(Boolean).join(' '), tests };
}

const namesOf = (tests: readonly TestResult[]): readonly string[] => tests.map(({ name }) => name);

function diagnosed(test: TestResult, faults: readonly RecordedFault[], names: NodeNames): TestResult {
  const others = test.others?.map((proof) => {
    const { cause } = diagnosis({ ...withoutTrace(test), ...proof }, faults, names);
    return { ...proof, ...defined({ cause }) };
  });
  return { ...test, ...diagnosis(test, faults, names), ...defined({ others }) };
}

function withoutTrace({ trace: _, ...test }: TestResult): TestResult {
  return test;
}

function steppingAdvice(plan: Plan, obstacles: readonly string[], tests: readonly TestResult[]): string | undefined {
  const isCutShort = tests.some(({ stepped }) => stepped?.isCutShort);
  if (obstacles.length === 0) return isCutShort ? forMoreStepping(plan) : undefined;
  const what = tests.some(({ stepped }) => stepped !== undefined) ? 'Some statements were not' : 'No statement was';
  return `${what} stepped, because ${obstacles.join(', and because ')}.`;
}

/** It names a length, because a modest --time leaves stepping less than it has without one. */
function forMoreStepping({ stepping }: Plan): string | undefined {
  if (stepping === undefined) return undefined;
  const minutes = Math.ceil((2 * 3 * stepping.timeMs) / 60_000);
  return (
    `Stepping did not finish in its ${formatDuration(stepping.timeMs)}. ` +
    `It gets a third of --time, so use --time ${minutes}m to double that.`
  );
}

/** Says how many scenarios the tests without rules have left. */
function scenarioAdvice(tests: readonly TestResult[]): string | undefined {
  const sumOf = (name: 'played' | 'planned'): number =>
    tests.reduce((sum, { compared }) => sum + (compared?.[name] ?? 0), 0);
  const [played, planned] = [sumOf('played'), sumOf('planned')];
  if (played === planned) return undefined;
  const count = `${showCount(played)} of ${plural(planned, 'scenario')}`;
  return `The run played ${count}, the likeliest first. A longer --time plays more.`;
}

/** States what the history shows. Whether a fault was the cause, it cannot show. */
function diagnosis(test: TestResult, faults: readonly RecordedFault[], names: NodeNames): Partial<TestResult> {
  const { steps = [] } = test;
  const wrong = steps.findLast(({ isWrong }) => isWrong);
  if (wrong === undefined) return {};
  // The statements of a stepped round say what happened.
  if (test.trace?.cure !== undefined) return {};
  if (test.trace !== undefined) return defined({ advice: test.advice ?? adviceFor(test, wrong, false, []) });
  if (test.standstill !== undefined) return standstillDiagnosis(test.standstill, faults, names);
  const pause = faults.find((fault) => isAcrossPause(steps, wrong, fault));
  if (pause !== undefined && test.broken !== 'eventually') return leaseDiagnosis(test, pause, names);
  const before = steps.filter((step) => step.event !== wrong.event);
  const isLate = before.length > 0 && wrong.startNs - lastEndOf(before) > LATE_NS;
  const fromNs = steps[0]?.startNs ?? 0;
  const toNs = lastEndOf(isLate ? before : steps);
  const during = faults.filter(({ from, to }) => from <= toNs && to >= fromNs);
  const afterward = isLate ? faults.filter(({ from }) => from > toNs) : [];
  const wasCalm = !faults.some(({ from }) => from <= lastEndOf(steps));

  // The text about a wrong state already says which calls ran at once.
  const sentences = [...(test.states === undefined ? collisions(steps, wrong) : []), ...repeats(steps)];
  if (wasCalm) sentences.push('No fault had been injected.');
  else if (during.length === 0) sentences.push('No fault was in force during the round.');
  else sentences.push(`During the round, ${faultClauses(during, steps, names).join(', and ')}.`);
  // A wrong state may have been there all along, unless an earlier read has shown another.
  const mayBeOld = test.states !== undefined && !hasEarlierRead(steps);
  if (isLate && !mayBeOld && test.broken !== 'eventually') {
    const later = `The wrong answer came ${showSpan((wrong.startNs - toNs) / NS_PER_MS)} later`;
    sentences.push(afterward.length === 0 ? `${later}.` : `${later}, after ${plural(afterward.length, 'fault')}.`);
  }
  if (test.broken === 'eventually') sentences.push(...laterFaultWords(afterward, toNs, names));
  if (!wasCalm && toNs > (faults[0]?.from ?? 0)) sentences.push(calmWords(test));
  return {
    cause: sentences.join(' '),
    ...defined({ advice: test.advice ?? adviceFor(test, wrong, isLate, afterward) }),
  };
}

/** Names the fault that was in force when the last round that settled had its last action, or else the next one. */
function standstillDiagnosis(
  { sinceNs, rounds }: NonNullable<TestResult['standstill']>,
  faults: readonly RecordedFault[],
  names: NodeNames,
): Partial<TestResult> {
  const sentences = [`None of the last ${plural(rounds, 'round')} of the load has settled.`];
  const [first, ...later] = withoutJams(faults.filter(({ undoing }) => undoing > sinceNs));
  if (first === undefined) sentences.push('No fault came after the last one that did.');
  else {
    const when = first.from > sinceNs ? `${showSpan((first.from - sinceNs) / NS_PER_MS)} after` : 'During';
    const more = later.length === 0 ? '' : `, and ${plural(later.length, 'more fault')} followed`;
    sentences.push(`${capitalized(when)} the last one that did, ${clauseOf(first, [], names)}${more}.`);
  }
  return { cause: sentences.join(' '), advice: AFTER_STANDSTILL };
}

/** A job may wait in a queue long after its round, so the run cannot tell which of the later faults it has met. */
function laterFaultWords(afterward: readonly RecordedFault[], toNs: number, names: NodeNames): readonly string[] {
  const faults = withoutJams(afterward);
  const [first] = faults;
  if (first === undefined) return [];
  const event = `${showSpan((first.from - toNs) / NS_PER_MS)} later, ${clauseOf(first, [], names)}`;
  if (faults.length === 1) return [`${event}.`];
  const more = plural(faults.length - 1, 'more fault');
  return [`${event}, and ${more} followed.`, 'A job that waited in a queue may have met any of them.'];
}

/** The rounds that passed without faults say little unless the bug would have shown several times in as many. */
function calmWords({ calmRounds, rounds, failedRounds }: TestResult): string {
  const passed = `The test passed ${plural(calmRounds, 'round')} before the first fault`;
  const expectedFailures = (calmRounds * failedRounds) / Math.max(1, rounds - calmRounds);
  if (expectedFailures >= TELLING_FAILURES) return `${passed}.`;
  return `${passed}, which is too few to show that it needs one. To find out, add --nemesis none.`;
}

/** Whether a round began before a pause that outlasts leases, went on during it, and was wrong only afterward. */
function isAcrossPause(steps: readonly TestStep[], wrong: TestStep, { harm, from, undoing }: RecordedFault): boolean {
  const isLongest = harm.state === 'paused' && undoing - from > AFTER_LEASE_MS * NS_PER_MS;
  if (!isLongest || wrong.startNs < undoing) return false;
  const isMeanwhile = ({ startNs, endNs = Infinity }: TestStep): boolean => startNs > from && endNs < undoing;
  return steps.some(({ startNs }) => startNs < from) && steps.some(isMeanwhile);
}

function leaseDiagnosis({ steps = [] }: TestResult, pause: RecordedFault, names: NodeNames): Partial<TestResult> {
  const open = steps.find(({ startNs, endNs = Infinity }) => startNs < pause.from && endNs > pause.from);
  const when = open === undefined ? 'During the round' : `During the first call of ${open.call}`;
  const sequel = 'Other calls used the same data meanwhile, and the wrong answer came after the pause.';
  return { cause: `${when}, ${clauseOf(pause, steps, names)}. ${sequel}`, advice: AFTER_LOST_LEASE };
}

function lastEndOf(steps: readonly TestStep[]): number {
  return Math.max(...steps.map(({ startNs, endNs = startNs }) => endNs));
}

/** Names the calls that overlapped. Of several groups, the last before a wrong read is the likeliest race. */
function collisions(steps: readonly TestStep[], wrong: TestStep): readonly string[] {
  const groups = [...groupBy(steps, ({ group }) => group).values()];
  const callsOf = (group: readonly TestStep[]): readonly string[] =>
    [...groupBy(group, ({ event }) => event).values()].map(([{ call }]) => call);
  const crowded = groups.map(callsOf).filter(({ length }) => length > 1);
  const [only] = crowded;
  if (only !== undefined && crowded.length === 1) return [`${capitalized(callWords(only))} ran at the same time.`];
  const earlier = groups.filter(([{ group }]) => group < wrong.group).map(callsOf);
  const last = earlier.map((calls) => calls.filter((call) => call !== READ)).findLast(({ length }) => length > 1);
  if (last === undefined || wrong.call !== READ) return [];
  return [`Before the wrong read, ${callWords(last)} ran at the same time.`];
}

function callWords(calls: readonly string[]): string {
  const names = [...new Set(calls)];
  if (calls.length === 2) return names.length === 1 ? `two calls of ${andList(names)}` : `the calls ${andList(names)}`;
  return `${calls.length} calls of ${andList(names)}`;
}

function repeats(steps: readonly TestStep[]): readonly string[] {
  const calls = [...new Set(steps.filter(({ isRepeat }) => isRepeat).map(({ call }) => call))];
  return calls.length === 0 ? [] : [`The client repeated ${andList(calls)} with the same Idempotency-Key.`];
}

function faultClauses(faults: readonly RecordedFault[], steps: readonly TestStep[], names: NodeNames): string[] {
  return [...new Set(withoutJams(faults).map((fault) => clauseOf(fault, steps, names)))];
}

/** A jam only prepares the fault after it, so it is kept only if there is no other. */
function withoutJams(faults: readonly RecordedFault[]): readonly RecordedFault[] {
  const others = faults.filter(({ nemesis }) => nemesis !== 'jam');
  return others.length > 0 ? others : faults;
}

function clauseOf(fault: RecordedFault, steps: readonly TestStep[], names: NodeNames): string {
  const { harm, from, undoing, hits } = fault;
  if (hits !== undefined) return hitClause(fault, steps, names);
  const subject = (nodes: readonly string[]): Subject => {
    const services = servicesOf(nodes, names);
    return { words: andList(services), isPlural: services.length > 1 };
  };
  const hasLength = Number.isFinite(undoing) && harm.state !== 'killed';
  const clause = faultClause(fault, subject, hasLength ? ` for ${showSpan((undoing - from) / NS_PER_MS)}` : '');
  const hasHungUp = fault.details['hangUpMs'] !== undefined && fault.details['closedConnections'] !== 0;
  return hasHungUp ? `${clause} (new connections were accepted and then closed)` : clause;
}

/** All replicas together are called like their service. */
function servicesOf(nodes: readonly string[], names: NodeNames): readonly string[] {
  const whole = names.tiers
    .filter((tier) => tier.nodes.every((node) => nodes.includes(node)))
    .filter((tier) => !tier.nodes.some((node) => names.of(node) === tier.name));
  const nameOf = (node: string): string => whole.find((tier) => tier.nodes.includes(node))?.name ?? names.of(node);
  return [...new Set(nodes.map(nameOf))];
}

/** Names the hit that is most likely to belong to the round: one at the node of its longest call, during that call. */
function hitClause(fault: RecordedFault, steps: readonly TestStep[], names: NodeNames): string {
  const hits = hitSpans([fault]);
  const lengthOf = ({ startNs, endNs = Infinity }: TestStep): number => endNs - startNs;
  const meets = ({ startNs, endNs = Infinity, node }: TestStep, { from, hit }: HitSpan): boolean =>
    from >= startNs && from <= endNs && (hit.from === node || hit.to === node);
  const lostReply = replyOfWitness(hits, steps);
  if (lostReply !== undefined) return hitWords(lostReply.span, lostReply.step, names);
  const isUnusual = ({ answer, isRepeat }: TestStep): number => Number(!/^[23]/.test(answer) || isRepeat === true);
  // A setup is often the longest call, but it has succeeded.
  const played = steps.filter(({ call }) => call !== SETUP);
  for (const step of played.toSorted((a, b) => isUnusual(b) - isUnusual(a) || lengthOf(b) - lengthOf(a))) {
    const ownFirst = ({ to }: HitSpan): number => Math.abs((step.endNs ?? to) - to);
    const [span] = hits.filter((one) => meets(step, one)).sort((a, b) => ownFirst(a) - ownFirst(b));
    if (span !== undefined) return hitWords(span, step, names);
  }
  return `single messages between the services were ${fault.kind === 'cut' ? 'cut' : 'delayed'}`;
}

/**
 * If the wrong answer came from a service that the other calls reach only through the application, its replies matter
 * most: without one, the application does not learn what that service has done.
 */
function replyOfWitness(hits: readonly HitSpan[], steps: readonly TestStep[]) {
  const witness = steps.findLast(({ isWrong }) => isWrong)?.node;
  const replies = hits.filter(({ hit }) => hit.isReply === true && hit.from === witness);
  for (const step of steps.filter(({ node }) => node !== witness)) {
    const span = replies.find(({ from }) => from >= step.startNs && from <= (step.endNs ?? Infinity));
    if (span !== undefined) return { span, step };
  }
  return undefined;
}

function hitWords({ hit }: HitSpan, { call }: TestStep, names: NodeNames): string {
  return `a ${messageWords(hit, names)} was ${fateWords(hit)} while ${call} was open (perhaps that of another call)`;
}

function adviceFor({ broken }: TestResult, wrong: TestStep, isLate: boolean, afterward: readonly RecordedFault[]) {
  const [status] = /^4\d\d/.exec(wrong.answer) ?? [];
  if (broken === 'eventually') return FOR_LATE_JOBS;
  if (broken === 'serial') return undefined;
  if (broken === 'noErrors') return 'If that status is a correct answer here, name it in answeredBy or refusedBy.';
  if (broken === 'read')
    return "The application's log may name the error. If it only needs more time, export settleMs.";
  if (isLate) {
    const kills = afterward.some(({ harm }) => harm.state === 'killed');
    const inMemory = kills ? ' If a service is meant to lose it when it is killed, name that one in neverKill.' : '';
    return `If the data is meant to expire, set expires in this test.${inMemory}`;
  }
  return status && `If ${status} only means "try again" here, add { refusedBy: ${status} } to the request.`;
}
