import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FaultlineError } from '../../src/errors.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { draftsOf } from '../batch/suite/draft.js';
import { parseSuite } from '../batch/suite/mistakes.js';
import { readSuiteFile } from '../batch/suite/read-file.js';
import { clusters, defaultComposeFile } from '../../runner/registry/built-ins.js';
import { DEFAULT_CONFIG_FILE } from '../../runner/shared/load-options.js';
import { packageFolder } from '../../runner/shared/package-folder.js';
import { packageManagerOf, usesPlugAndPlay } from '../../runner/shared/package-manager.js';
import { andList, shellWord } from '../../runner/shared/text.js';
import { applicationNeeds, type ApplicationNeeds } from './app-job.js';
import { JOB_FILE, PIPELINE_FILE } from './gitlab/pipeline.js';
import { placeInPipeline } from './gitlab/schedule.js';
import { withPackageManager } from './job-install.js';
import { githubJob, githubSecrets, gitlabJob, gitlabSecrets, type JobFit } from './job-text.js';
import { gitState, repositoryRoot } from './project.js';
import { jobInputs, type Secret } from './secrets.js';
import { startSecrets } from './start-job.js';
import { SUITE_FILE, type NewFile } from './file.js';

const PRIVILEGED = 'Docker needs a privileged runner, such as those of GitLab.com. ';
const IDLE = 'In a public repository, GitHub disables the schedule after 60 days without activity.';

/** Where a job is written and what to do next, and the same for a job that is fitted to its suite. */
interface Service {
  readonly to: string;
  /** Fits the example to the project's own pipeline. */
  readonly place?: (job: string) => string;
  readonly next: (needed: string) => string;
  readonly fitted: {
    readonly job: (template: string, fit: JobFit) => string;
    readonly secrets: (fit: JobFit) => string;
    readonly commit: string;
    readonly files: readonly string[];
    readonly start: (fit: JobFit) => string;
  };
}

export const SERVICES = {
  github: (): Service => ({
    to: '.github/workflows/faultline.yml',
    next: (needed) =>
      `Commit it to the default branch with ${needed}. It runs every night, and on demand under Actions. ${IDLE}`,
    fitted: {
      job: githubJob,
      secrets: githubSecrets,
      commit: 'Commit these files, and push them to the default branch:',
      files: [],
      start: () => `Start the first run under Actions > faultline > Run workflow. It then runs every night. ${IDLE}`,
    },
  }),
  gitlab: (): Service => {
    const { place, include, schedule } = placeInPipeline(repositoryRoot(process.cwd()) ?? '.');
    return {
      to: JOB_FILE,
      place,
      next: (needed) => `${include}. Commit both with ${needed}. Then ${schedule}`,
      fitted: {
        job: gitlabJob,
        secrets: gitlabSecrets,
        commit: `${include}, and commit these files:`,
        files: [PIPELINE_FILE],
        start: ({ hasContainers }) => `${hasContainers ? PRIVILEGED : ''}To run the job, ${schedule}`,
      },
    };
  },
};

/** The nightly job for the suite in the working directory. */
export async function nightlyJob(name: keyof typeof SERVICES): Promise<NewFile> {
  const service = SERVICES[name]();
  const { to } = service;
  const manager = packageManagerOf();
  const template = readFileSync(join(packageFolder(), `examples/ci/${name}-nightly.yml`), 'utf8');
  const text = withPackageManager(service.place?.(template) ?? template, manager, usesPlugAndPlay('.'));
  const manifests = ['package.json', manager.lockFile, ...manager.settings.filter(existsSync)];
  const next = service.next(
    `${SUITE_FILE}, your adapter, ${manifests.join(', ')} and, if you installed from a packed file, faultline-*.tgz`,
  );
  if (!existsSync(SUITE_FILE)) {
    const again = ' For a compose project, do that first and write this job again, so that it gets the passwords.';
    const about = `There is no ${SUITE_FILE} yet: faultline init writes one.${defaultComposeFile('.') ? again : ''}`;
    return { to, text, about, next };
  }
  const about = `It runs ${SUITE_FILE}.`;
  const entries = await entryOptions();
  if (entries instanceof FaultlineError)
    return { to, text, about, next: `${next}\nwarning: the job is not fitted to the suite: ${entries.message}` };
  const isPlain = entries.every((options) => !usesContainers(options) && options.start === undefined);
  return isPlain ? { to, text, about, next } : fittedJob(service, text, entries, manifests);
}

/** The job for a suite that needs Docker or starts an application. `manifests` are the files that install faultline. */
function fittedJob(
  { to, fitted }: Service,
  template: string,
  entries: readonly TestOptions[],
  manifests: readonly string[],
): NewFile {
  const projects = entries.flatMap((options) => (options.compose === undefined ? [] : [options.compose]));
  const { toCommit, builds, warnings, secrets } = jobInputs(projects, gitState);
  const fit = fitOf(entries, applicationNeeds(entries), secrets);
  const scripts = entries.flatMap(({ client, app, plugin }) => [client ?? [], app ?? [], plugin ?? []].flat());
  const packed = readdirSync('.').filter((name) => /^faultline.*\.tgz$/.test(name));
  const present = [...scripts, DEFAULT_CONFIG_FILE, ...manifests, ...packed].filter(existsSync);
  const files = new Set([to, ...fitted.files, SUITE_FILE, ...toCommit, ...present, '.gitignore']);
  const force = [...files].some((path) => gitState(path) === 'ignored') ? '--force ' : '';
  const steps = [
    ...(fit.hasStart ? [`In ${to}, add the steps that install your application. A comment marks the place.`] : []),
    ...(fit.secrets.length === 0 ? [] : [fitted.secrets(fit)]),
    `${fitted.commit}\n    git add ${force}${[...files].map(shellWord).join(' ')}`,
    ...(scripts.length === 0
      ? []
      : [`Also commit the files that ${andList([...new Set(scripts)])} may start or import.`]),
    fitted.start(fit),
  ];
  const when = fit.builds.length === 0 ? 'only if the database needs that' : 'before the runs';
  return {
    to,
    text: fitted.job(template, fit),
    about: [
      `It runs ${SUITE_FILE}.`,
      ...(builds.length === 0 ? [] : [`It builds ${andList(builds)} ${when}.`]),
      ...secretsNote(fit),
    ].join(' '),
    next: [...steps.map((step, i) => `${i + 1}. ${step}`), ...warnings.map((each) => `warning: ${each}`)].join('\n'),
  };
}

function fitOf(entries: readonly TestOptions[], application: ApplicationNeeds, ofProjects: readonly Secret[]): JobFit {
  const started = entries.filter(({ start }) => start !== undefined);
  const commands = new Map(started.map((options) => [`${options.startIn} ${options.start}`, options]));
  const ofCommands = [...commands.values()].flatMap((options) => startSecrets(options, gitState));
  const secrets = [...ofCommands, ...application.secrets, ...ofProjects];
  return {
    ...application,
    secrets: [...new Map(secrets.map((one) => [one.name, one])).values()],
    hasCompose: entries.some(({ compose }) => compose !== undefined),
    hasContainers: entries.some(usesContainers),
    bringsItsNodes: entries.every(({ compose, start }) => (compose ?? start) !== undefined),
    hasStart: started.length > 0,
    usesOwnDatabases: started.some(({ compose }) => compose === undefined),
  };
}

function usesContainers({ compose, cluster = 'local' }: TestOptions): boolean {
  return compose !== undefined || clusters[cluster]?.containers === true;
}

/** Only a compose file states everything that it needs. */
function secretsNote({ secrets, hasStart, bringsItsNodes }: JobFit): readonly string[] {
  if (hasStart) return ['It sets the variables that the command and its .env files name. Add any others yourself.'];
  return secrets.length === 0 && bringsItsNodes ? ['The project needs no secrets.'] : [];
}

/** The options of each entry as the job will see them, or why the suite cannot be read. */
async function entryOptions(): Promise<readonly TestOptions[] | FaultlineError> {
  try {
    const source = await readSuiteFile(SUITE_FILE);
    const suite = parseSuite(source);
    return suite.entries
      .flatMap((entry) => draftsOf(source, suite, entry, { flags: {}, environment: {}, seed: 0 }).drafts)
      .map(({ options }) => options);
  } catch (error) {
    if (error instanceof FaultlineError) return error;
    throw error;
  }
}
