/** Drafts the test file for `--app`. */
import { basename, dirname, join, relative, resolve } from 'node:path';
import { withPlaceholders } from '../targets/placeholders.js';
import {
  composeFiles,
  databaseHints,
  defaultComposeFile,
  parseFlags,
  portablePath,
  runCommand,
  surveyCompose,
  type CliContext,
} from '../runner/index.js';
import { FaultlineError } from '../src/errors.js';
import { usageError } from '../src/options/option-spec.js';
import { TEST_OPTIONS } from '../src/options/test-options.js';
import { DRAFT_TEST } from './file.js';

type Survey = Pick<Awaited<ReturnType<typeof surveyCompose>>, 'nodes' | 'port' | 'isInDoubt' | 'lines'>;

const USUAL_ADDRESS = 'http://localhost:3000';

const TESTS = `/** @type {import('faultline').AppTests} */
export const tests = {
  // Put in your own rule and paths, and name the test after what it checks. It is played in many short rounds, each
  // with a new id: first setup, then several actions at the same time, and reads.
  ${DRAFT_TEST}: {
    always: (product) => product.sold <= 3, // must hold for whatever read returns
    setup: (api, id) => api.put(\`/products/\${id}\`, { stock: 3 }), // optional; may return { id } to replace the id
    actions: {
      buy: (api, id) => api.post(\`/products/\${id}/buy\`), // a third argument, n, numbers the calls of a round
    },
    read: (api, id) => api.get(\`/products/\${id}\`),

    // For background jobs, a rule that must hold in the end:
    // eventually: (product) => product.shipped === product.sold,

    // For stale or lost values, a class that says what each action and read should return:
    // model: class { sold = 0; buy() { if (this.sold < 3) this.sold++; } read() { return { sold: this.sold }; } },

    // For double charges, repeat unanswered requests with the same Idempotency-Key:
    // retry: true,
  },
};

// If you migrate by hand, name the commands. The databases of a private copy start empty.
// export const prepare = ['npm run migrate'];

// If the requests need a login, return their headers. Cookies are kept.
// export async function login(api) {
//   const { token } = await api.post('/login', { user: 'test', password: process.env.TEST_PASSWORD });
//   return { authorization: \`Bearer \${token}\` };
// }
`;

/** The test file goes beside the compose file, or into the working directory if there is none. */
export function projectOf(named: string | undefined, flags: Readonly<Record<string, unknown>>) {
  const asked = parseFlags({ compose: TEST_OPTIONS.compose, at: TEST_OPTIONS.at }, flags);
  if ([named, asked.compose, asked.at].filter(Boolean).length > 1)
    throw usageError('init app drafts a file for one project', 'Name its compose file once, or use only --at.');
  const file = asked.at === undefined ? (named ?? defaultComposeFile('.')) : undefined;
  const compose = (asked.compose ?? (file === undefined ? undefined : [file]))?.map((path) => portablePath(path));
  const folder = compose === undefined ? '.' : dirname(composeFiles(compose)[0] ?? '.');
  return { at: asked.at, compose, folder };
}

export async function applicationDraft(
  named: string | undefined,
  flags: Readonly<Record<string, unknown>>,
  context: CliContext,
) {
  const { at, compose, folder } = projectOf(named, flags);
  const app = relative('.', join(folder, `${nameOf(folder)}.faultline.mjs`));

  const survey = compose && (await surveyOf(compose, context));
  const command = runCommand(compose === undefined ? { at: at ?? [USUAL_ADDRESS], app } : { compose, app });
  const head = `// Tests for faultline. Run them with:\n//   ${command}\n`;
  const start = compose === undefined ? 'start your development server, and run this with its address' : 'run';
  return {
    files: { [app]: [head, ...(survey === undefined ? [] : [settingsText(survey)]), TESTS].join('\n') },
    next: [
      ...(survey?.lines ?? ['Without a compose file, faultline finds races, but cannot inject faults.']),
      `Put your own rule and paths into the test ${DRAFT_TEST}, and rename it. Then ${start}:`,
      `    ${command}`,
    ].join('\n'),
  };
}

function nameOf(folder: string): string {
  const words = basename(resolve(folder)).match(/\w+/g) ?? ['app'];
  return words.join('-');
}

/** The draft is useful even if the project cannot be read on this machine. */
async function surveyOf(compose: readonly string[], context: CliContext): Promise<Survey> {
  try {
    return await surveyCompose(compose, withPlaceholders(compose, context), databaseHints(), { isApplication: true });
  } catch (error) {
    if (!(error instanceof FaultlineError)) throw error;
    return { nodes: [], lines: [`warning: the draft is not fitted to the project: ${error.message}`] };
  }
}

/** An export would settle a doubt, which a run can do better by trying each service. */
function settingsText({ nodes, port, isInDoubt }: Survey): string {
  const prefix = port === undefined || isInDoubt === true ? '// ' : '';
  const names = (port === undefined ? ['api'] : nodes).map((name) => `'${name}'`);
  const service = names.length === 1 ? names.join() : `[${names.join(', ')}]`;
  return `${prefix}export const service = ${service}; // gets the requests
${prefix}export const port = ${port ?? 3000}; // inside its container
`;
}
