/** Drafts a test file from an OpenAPI document. Every guess is tried on the server, and kept only if it works. */
import { formatDuration, plural, printable, shellWord } from '../../../runner/index.js';
import { FaultlineError } from '../../../src/errors.js';
import { groupBy } from '../../../src/history/group-by.js';
import { type Clock, realClock } from '../../../src/time/clock.js';
import type { ApiDocument } from '../document/types.js';
import type { Transport } from '../transport.js';
import { draftAll } from './actions/tests.js';
import { Coverage } from './coverage.js';
import { Drafting } from './drafting.js';
import { pathOf, requestTo } from './guess/requests.js';
import type { Hazards } from './plan/hazards.js';
import { everythingIn, type Test, type Value } from './plan/plan.js';
import { Run } from './plan/round.js';
import { type Ruin, Sentry } from './plan/sentry.js';
import { type Bounds, Server } from './plan/server.js';
import { Setback } from './plan/setback.js';
import { fileText, type Frame } from './print/file.js';
import { rehearsed } from './rehearsal.js';
import type { Hide } from './remarks.js';
import { discoverResources } from './resources/discovery.js';
import { currentUser, userRoutesIn } from './resources/user.js';
import { endsInParameter, isPlainGet, isSearch, nounOf, obstacleIn, type Route, routesOf, wordOf } from './routes.js';
import { isPlural } from './words.js';

/** Each of the three stages may take this much: finding resources, finding actions, and playing the file. */
const BOUNDS: Bounds = { requests: 5000, ms: 180_000 };
const MAX_TESTS = 100;
const MAX_WITNESSES = 12;

export interface DraftOptions extends Frame {
  /** Hides the secrets in text that comes from the server. */
  readonly hide: Hide;
  readonly progress: (text: string) => void;
  readonly hazards: Hazards;
  /** Whether the draft can start a new copy if a request stops the server. */
  readonly mayStartOver?: boolean;
  readonly bounds?: Bounds;
  readonly clock?: Clock;
}

export interface Draft {
  readonly text: string;
  /** The lines that say how much of the API the file covers. */
  readonly summary: readonly string[];
  readonly tests: number;
}

/** A request has ruined the server. The hazards know which, so a draft on a fresh one gets further. */
export class ServerLost extends Error {
  override readonly name = 'ServerLost';
}

/** Throws `ServerLost` if it may start over, and a usage error if no test could be drafted. */
export async function draftTests(document: ApiDocument, transport: Transport, options: DraftOptions): Promise<Draft> {
  const { bounds = BOUNDS, clock = realClock(), hide, hazards } = options;
  const server = new Server(transport, clock);
  const sentry = new Sentry({ server, hazards, clock, logIn: transport.logIn });
  const everyRoute = routesOf(document);
  const drafting = draftingOf(everyRoute, new Run(server, sentry), options);

  server.allow(bounds);
  await sentry.chooseWitness(await witnessesOf(drafting, document));
  const tests = await testsOf(drafting, bounds, hazards);
  if (options.mayStartOver === true) await sentry.linger();
  const { ruin } = sentry;
  if (ruin !== undefined && options.mayStartOver === true) throw new ServerLost(wordsOfRuin(ruin, hide));

  for (const { operation } of everyRoute) {
    const hazard = hazards.against(operation);
    if (hazard !== undefined) drafting.note(operation, hazard);
  }
  const coverage = new Coverage(everyRoute, tests, drafting.setbacks, hide);
  const remedy = ruin && remedyFor(ruin, hide);
  if (tests.length === 0) throw nothingDrafted(coverage, remedy);
  const ending = remedy ?? (server.wasSpent ? cutShort(bounds) : undefined);
  const summary = [...coverage.summary, ...(ending === undefined ? [] : [ending])];
  return { text: fileText(tests, options, coverage.comment), summary, tests: tests.length };
}

function draftingOf(everyRoute: readonly Route[], run: Run, { hazards, progress }: DraftOptions): Drafting {
  const routes = everyRoute.filter((route) => !isSearch(route));
  const usable = routes.filter((route) => (obstacleIn(route) ?? hazards.against(route.operation)) === undefined);
  const listed = routes.filter((route) => endsInParameter(route) || isPlural(wordOf(route)));
  const knowledge = { resources: [], collections: listed, nouns: new Set(listed.map(nounOf)) };
  const drafting = new Drafting(usable, run, knowledge, (text) => progress(printable(text)));
  for (const route of routes) {
    const obstacle = obstacleIn(route);
    if (obstacle !== undefined) drafting.note(route.operation, new Setback('unsupported', obstacle));
  }
  return drafting;
}

/** The paths of reads that may show whether the server still knows the draft's login. */
async function witnessesOf({ routes, run }: Drafting, { basePath }: ApiDocument) {
  const lists = routes.filter((route) => isPlainGet(route) && isPlural(wordOf(route)));
  const reads = [...userRoutesIn(routes), ...lists].map((route) => requestTo(route, pathOf(route, undefined)));
  const paths = await Promise.all(reads.map(async ({ path }) => String(await run.shared.evaluate(path))));
  return [...paths.slice(0, MAX_WITNESSES), `${basePath}/`];
}

async function testsOf(drafting: Drafting, bounds: Bounds, hazards: Hazards): Promise<readonly Test[]> {
  const { server, sentry } = drafting.run;
  drafting.knowledge.user = await currentUser(drafting, drafting.routes);
  await discoverResources(drafting);
  server.allow(bounds);
  const drafted = withoutHazards(await draftAll(drafting), hazards);
  for (const { request } of drafted.slice(MAX_TESTS).flatMap(({ actions }) => actions))
    drafting.note(request.operation, new Setback('cut'));
  server.allow(bounds);
  const kept = drafted.slice(0, MAX_TESTS);
  const played = await rehearsed(drafting, kept);
  // Each of the actions has worked once, and no server is left to say more.
  return sentry.ruin === undefined ? played : withoutHazards(kept, hazards);
}

/** An operation may have worked before it turned out to be fatal with other fields. */
function withoutHazards(tests: readonly Test[], hazards: Hazards): readonly Test[] {
  const isSafe = (...values: readonly Value[]): boolean =>
    everythingIn(values).every((value) => value.kind !== 'request' || hazards.against(value.operation) === undefined);
  return tests
    .filter(({ read, prelude }) => isSafe(read, ...prelude))
    .map((test) => ({ ...test, actions: test.actions.filter(({ request }) => isSafe(request)) }))
    .filter(({ actions }) => actions.length > 0);
}

function wordsOfRuin({ reason, after }: Ruin, hide: Hide): string {
  const what = reason === 'stop' ? 'The server stopped answering' : 'The server no longer accepted the login';
  return `${what} after ${printable(hide(after))}.`;
}

function remedyFor(ruin: Ruin, hide: Hide): string {
  const option = `--without ${shellWord(printable(hide(ruin.after)))}`;
  return `${wordsOfRuin(ruin, hide)} So the draft ended early. To cover more, draft again with ${option}`;
}

function cutShort({ requests, ms }: Bounds): string {
  const bound = `${formatDuration(ms)} or ${plural(requests, 'request')}`;
  return `The draft was cut short, because one of its stages reached the bound of ${bound}.`;
}

const HINTS: Readonly<Record<number, string>> = {
  0: 'Check that the server is running.',
  401: 'The server wants credentials. Pass them with --header or --login.',
  403: 'Pass the credentials of a user who may create things with --header.',
  404: 'Check that the address of the server and the base path of the document add up to its paths.',
  429: 'Turn the rate limit off.',
};

function nothingDrafted(coverage: Coverage, remedy: string | undefined): FaultlineError {
  const answered = coverage.leftOut.filter(({ setback }) => setback.response !== undefined);
  const byStatus = [...groupBy(answered, ({ setback }) => setback.response?.status ?? 0)];
  const [commonest = -1, examples = coverage.leftOut] = byStatus.sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  const lines = [
    coverage.total === 0
      ? 'no test could be drafted, because the document has no writing operation'
      : "no test could be drafted from the document's writing operations:",
    ...coverage.counts,
    ...examples.slice(0, 3).map((each) => `    ${coverage.lineOf(each)}`),
  ];
  const hint = remedy ?? HINTS[commonest] ?? 'Write a test by hand instead. `faultline init app` gives you a start.';
  return new FaultlineError('nothing-drafted', lines.join('\n'), { hint, kind: 'usage' });
}
