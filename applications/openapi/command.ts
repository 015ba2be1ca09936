/** `faultline init app --openapi`: drafts a test file from an API's document, and tries each guess on a server. */
import { accessSync, constants, lstatSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import {
  alreadyExists,
  commandLineLayers,
  defined,
  fileLayer,
  layeredOptions,
  notice,
  parseFlags,
  plural,
  printable,
  runCommand,
  showProgress,
  unwritable,
  type CliContext,
} from '../../runner/index.js';
import { usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { hide } from '../../src/secrets/hide.js';
import { asWebAddresses } from '../../targets/addresses.js';
import { addressedIn } from '../addressed.js';
import { projectOf } from '../draft.js';
import { requireNoReach } from './consent.js';
import { belowAddress } from './document/paths.js';
import { excerptOf } from './document/raw.js';
import type { ReadDocument } from './document/read.js';
import type { ApiDocument } from './document/types.js';
import { type Draft, draftTests, ServerLost } from './draft/draft.js';
import { Hazards, nameOf } from './draft/plan/hazards.js';
import { readHeaders, valuesOf, variableAdvice } from './headers.js';
import { OPENAPI_OPTIONS } from './options.js';
import { recognizeApi } from './server/recognize.js';
import type { Server } from './server/server.js';
import { visitServer } from './server/start.js';
import { loadLoginModule, preambleOf, SIGN_IN } from './settings.js';
import { documentOn, naming, sourceOf } from './source.js';

const DRAFT_FILE = 'app.faultline.mjs';
const SHOWN_WARNINGS = 5;
/** A draft that ruins its copy begins again in a new one. */
const MAX_COPIES = 8;

type Flags = Readonly<Record<string, unknown>>;

/** Returns the file for the caller to write. */
export async function draftFromDocument(named: string | undefined, flags: Flags, context: CliContext) {
  const order = await orderOf(named, flags, context);
  const { headers, app, command } = order;
  const hazards = new Hazards(order.without);
  let draft: Draft | undefined;
  for (let copies = 1; draft === undefined; copies++) {
    const mayStartOver = order.target.at === undefined && copies < MAX_COPIES;
    draft = await draftOnce({ ...order, hazards, mayStartOver }, context);
  }
  const { text, summary } = draft;
  context.signal.throwIfAborted();
  const next = [...summary, ...variableAdvice(headers), 'Look through the file, and run it:', `    ${command}`];
  return { files: { [app]: text }, next: next.join('\n') };
}

type Order = Awaited<ReturnType<typeof orderOf>> & { readonly hazards: Hazards; readonly mayStartOver: boolean };

/** Reads the options. Whatever can be refused without the server is refused here, before any request to it. */
async function orderOf(named: string | undefined, flags: Flags, context: CliContext) {
  const options = parseFlags({ ...OPENAPI_OPTIONS, service: TEST_OPTIONS.service }, flags);
  const { openapi = '', service } = options;
  const headers = readHeaders(options.header ?? [], context.environment);
  const { at, compose, folder } = projectOf(named, flags);
  if (at === undefined && compose === undefined) throw noServer();
  if (at !== undefined && service !== undefined)
    throw usageError('--service names a service of a compose file', 'Remove it, or use --compose instead of --at.');
  const addresses = at && asWebAddresses(at);
  const app = relative('.', join(folder, DRAFT_FILE));
  requireFreePlace(app);
  const module = options.login === undefined ? undefined : await loadLoginModule(options.login);
  if (options.yesHarmIt !== true) requireNoReach({ at, internet: module?.settings.internet });
  return {
    openapi,
    headers,
    app,
    without: options.without ?? [],
    command: runCommand(defined({ at, compose, service, app })) + (at === undefined ? '' : ' --yes-harm-it'),
    target: defined({ at: addresses, compose, service, pull: pullOf(context) }),
    module,
    source: await sourceOf(openapi, originOf(addresses?.[0]), context.signal),
  };
}

/** Undefined if the draft has to begin again. */
async function draftOnce(order: Order, context: CliContext): Promise<Draft | undefined> {
  const { target, headers, module, source } = order;
  const settings = { ...module?.settings, headers: { ...module?.settings.headers, ...valuesOf(headers) } };
  const addressed = module && addressedIn({ ...settings, path: module.path, tests: [] });
  const work = async (server: Server, waiting: (what: string) => void): Promise<Draft | undefined> => {
    try {
      return await naming(order.openapi, () => draftAt(server, order, waiting, context));
    } catch (error) {
      if (!(error instanceof ServerLost)) throw error;
      showProgress(context, '');
      notice(context, `${error.message} The draft begins again in a new copy.`);
      return undefined;
    }
  };
  return await visitServer(
    {
      target: { ...target, ...defined({ addressed }) },
      settings,
      recognize: (server, signal) => recognizeApi(source, server, signal),
      work,
    },
    context,
  );
}

async function draftAt(server: Server, order: Order, waiting: (what: string) => void, context: CliContext) {
  const { source, target, headers, module, app, command, hazards, mayStartOver } = order;
  waiting('the document');
  const whole = 'path' in source ? await documentOn(server.site, source, context.signal) : source.document;
  const document = belowAddress(whole, server.endpoint.basePath ?? '');
  requireOperations(order.without, document);
  showProgress(context, '');
  notice(context, announcement(whole, target.at !== undefined));
  return await draftTests(document, server.transportBelow(document.basePath), {
    command: printable(command),
    preamble: preambleOf(headers, module, dirname(app)),
    ...(module?.settings.login && { signIn: SIGN_IN }),
    hazards,
    mayStartOver,
    hide,
    progress: (line) => waiting(`the draft: ${line}`),
  });
}

/** A misspelled name would let the operation be sent. */
function requireOperations(names: readonly string[], { operations }: ApiDocument): void {
  const known = operations.map(nameOf);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const example = operations.find(({ method }) => method !== 'GET');
  throw usageError(
    `--without: the document has no operation "${unknown}"`,
    example && `Give its method and its path as the document has them, as in: ${printable(nameOf(example))}`,
  );
}

function noServer(): Error {
  return usageError(
    '--openapi needs a server on which to try the requests',
    'Add --at with the address of your development server, or --compose with your compose file.',
  );
}

/** Drafting may take minutes, and leaves data behind. */
function requireFreePlace(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) throw alreadyExists(path);
  try {
    accessSync(dirname(path), constants.W_OK);
  } catch (error) {
    throw unwritable(path, error);
  }
}

/** `address` is `[https://]host:port[/path]`. */
function originOf(address: string | undefined): string | undefined {
  if (address === undefined) return undefined;
  const url = address.startsWith('https://') ? address : `http://${address}`;
  return URL.canParse(url) ? new URL(url).origin : undefined;
}

/** The copy obeys the environment and the configuration file, like that of a run. */
function pullOf({ environment }: CliContext) {
  const layers = [...commandLineLayers({ flags: {}, environment }), fileLayer(TEST_OPTIONS, undefined)];
  return layeredOptions({ pull: TEST_OPTIONS.pull }, layers).pull;
}

function announcement({ title, operations, warnings }: ReadDocument, keepsData: boolean): string {
  const omitted = warnings.length - SHOWN_WARNINGS;
  const shown = [
    ...warnings.slice(0, SHOWN_WARNINGS),
    ...(omitted > 0 ? [`${plural(omitted, 'more warning')} like these`] : []),
  ];
  const effect = keepsData ? ' Trying them writes data to the server, and that data stays behind.' : '';
  const name = title === '' ? 'The document' : `"${excerptOf(title)}"`;
  const about = `${name} has ${plural(operations.length, 'operation')}.${effect}`;
  return [about, ...shown.map((warning) => `warning: ${warning}`)].join('\n');
}
