/** Drafts a test file from an OpenAPI document. Every guess is tried on the server, and kept only if it works. */
import { formatDuration, plural, printable } from '../../../runner/index.js';
import { FaultlineError } from '../../../src/errors.js';
import { groupBy } from '../../../src/history/group-by.js';
import { type Clock, realClock } from '../../../src/time/clock.js';
import type { ApiDocument } from '../document/types.js';
import type { Send } from '../transport.js';
import { draftAll } from './actions/tests.js';
import { Coverage } from './coverage.js';
import { Drafting } from './drafting.js';
import type { Test } from './plan/plan.js';
import { Run } from './plan/round.js';
import { type Bounds, type Permission, Server } from './plan/server.js';
import { Setback } from './plan/setback.js';
import { fileText, type Frame, needsCopy } from './print/file.js';
import { rehearsed } from './rehearsal.js';
import type { Hide } from './remarks.js';
import { discoverResources } from './resources/discovery.js';
import { currentUser } from './resources/user.js';
import { objectionTo } from './risks.js';
import { endsInParameter, isSearch, nounOf, routesOf, wordOf } from './routes.js';
import { isPlural } from './words.js';

/** Each of the three stages may take this much: finding resources, finding actions, and playing the file. */
const BOUNDS: Bounds = { requests: 5000, ms: 180_000 };
const MAX_TESTS = 100;

export interface DraftOptions extends Frame {
  /** Hides the secrets in text that comes from the server. */
  readonly hide: Hide;
  readonly progress: (text: string) => void;
  readonly permission: Permission;
  readonly bounds?: Bounds;
  readonly clock?: Clock;
}

export interface Draft {
  readonly text: string;
  /** The lines that say how much of the API the file covers. */
  readonly summary: readonly string[];
  readonly tests: number;
}

/** Throws a usage error if no test could be drafted. */
export async function draftTests(document: ApiDocument, send: Send, options: DraftOptions): Promise<Draft> {
  const { bounds = BOUNDS, hide, permission } = options;
  const server = new Server(send, options.clock ?? realClock(), permission);
  const everyRoute = routesOf(document);
  const routes = everyRoute.filter((route) => !isSearch(route));
  const objections = new Map(routes.map((route) => [route, objectionTo(route)]));
  const allowed = routes.filter((route) => objections.get(route) === undefined);
  const listed = routes.filter((route) => endsInParameter(route) || isPlural(wordOf(route)));
  const knowledge = { resources: [], collections: listed, nouns: new Set(listed.map(nounOf)), permission };
  const drafting = new Drafting(allowed, new Run(server), knowledge, (text) => options.progress(printable(text)));
  for (const [{ operation }, objection] of objections) if (objection !== undefined) drafting.note(operation, objection);

  server.allow(bounds);
  drafting.knowledge.user = await currentUser(drafting, routes);
  await discoverResources(drafting);
  server.allow(bounds);
  const drafted = await draftAll(drafting);
  for (const { request } of drafted.slice(MAX_TESTS).flatMap(({ actions }) => actions))
    drafting.note(request.operation, new Setback('cut'));
  server.allow(bounds);
  const tests = await rehearsed(drafting, drafted.slice(0, MAX_TESTS));

  const coverage = new Coverage(everyRoute, tests, drafting, hide);
  if (tests.length === 0) throw nothingDrafted(coverage);
  const summary = [...coverage.summary, ...copyAdvice(tests), ...(server.wasSpent ? [cutShort(bounds)] : [])];
  return { text: fileText(tests, options, coverage.comment), summary, tests: tests.length };
}

function copyAdvice(tests: readonly Test[]): readonly string[] {
  if (!needsCopy(tests)) return [];
  return ['Some requests could reach existing data, so the file runs only in a private copy. Its head says why.'];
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

function nothingDrafted(coverage: Coverage): FaultlineError {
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
  const advice = coverage.advice.length > 0 ? coverage.advice.join('\n  ') : undefined;
  const hint = advice ?? HINTS[commonest] ?? 'Write a test by hand instead. `faultline init app` gives you a start.';
  return new FaultlineError('nothing-drafted', lines.join('\n'), { hint, kind: 'usage' });
}
