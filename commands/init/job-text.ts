import { stringify } from 'yaml';
import { columns } from '../../runner/shared/columns.js';
import { shellWord } from '../../runner/shared/text.js';
import type { ApplicationNeeds } from './app-job.js';
import type { Secret } from './secrets.js';

/*
 * Fits the jobs in examples/ci to a suite. No step may fail over a missing secret or an image: the test must meet the
 * problem itself, so that the night is recorded with its cause.
 */

/** What the entries of a suite need from their job. */
export interface JobFit extends Pick<ApplicationNeeds, 'installs' | 'builds'> {
  readonly secrets: readonly Secret[];
  readonly hasCompose: boolean;
  /** Whether an entry needs a Docker engine, with Compose or without. */
  readonly hasContainers: boolean;
  /** Whether every entry has a compose project or `--start`, so that none has local nodes. */
  readonly bringsItsNodes: boolean;
  readonly hasStart: boolean;
  /** Whether an application runs without a copy, on the databases that its variables name. */
  readonly usesOwnDatabases: boolean;
}

const PREPARE = /^ *# Build or install your system here.*\n/m;
const IMAGES = '# faultline pulls or builds the images that are missing. For private ones, add `docker login` here.';
const AFTER_FAILED_BUILD = 'the test tries again, and records why it cannot start';
const NEW_PASSWORDS = "The copy starts with empty volumes, so it needs none of production's passwords.";
const OWN_DATABASES =
  'The tests write to the databases that these name, so never use those of production. Start them in the job.';
const INSTALL_APPLICATION = '# Install your application here, with everything that `start` in the suite needs.';
const START_DATABASES = '# Start its databases here too.';
const PRIVILEGED = [
  '# The job needs a privileged runner that shares /certs/client.',
  '# See node_modules/faultline/docs/guide/every-night.md.',
];
const INSTALL_COMPOSE =
  '- apt-get update -q && apt-get install -qy --no-install-recommends docker-cli docker-compose docker-buildx';

const block = (indent: number, lines: readonly string[]): string =>
  lines.map((line) => (line === '' ? '\n' : `${' '.repeat(indent)}${line}\n`)).join('');

const scalar = (command: string): string => stringify(command, { lineWidth: 0 }).trimEnd();

/** GitHub reserves the prefix GITHUB_, and stores names in capitals. */
const githubName = ({ name }: Secret): string => name.toUpperCase().replace(/^GITHUB_/, 'PROJECT_$&');

/** GitHub hides a secret's value wherever it occurs, so a port or a user name is better kept as a variable. */
function mapping(secret: Secret): string {
  const name = githubName(secret);
  return `${secret.name}: \${{ secrets.${name}${secret.isPassword ? '' : ` || vars.${name}`} }}`;
}

/** The comments on what the user may have to add. `original` is the one in the template. */
function reminders({ hasCompose, bringsItsNodes, hasStart, usesOwnDatabases }: JobFit, original: string): string[] {
  return [
    ...(bringsItsNodes ? [] : [original.trim()]),
    ...(hasStart ? [INSTALL_APPLICATION] : []),
    ...(usesOwnDatabases ? [START_DATABASES] : []),
    ...(hasCompose ? [IMAGES] : []),
  ];
}

export function githubJob(template: string, fit: JobFit): string {
  const { secrets, installs, builds } = fit;
  const files = secrets.filter(({ file }) => file !== undefined);
  const variables = secrets.filter(({ file }) => file === undefined);
  const write = [
    '',
    '- name: Write the files that are not committed',
    '  env:',
    ...files.map((secret) => `    ${mapping(secret)}`),
    '  run: |',
    '    write() {',
    '      if [ -z "${!1}" ]; then echo "::warning::The secret $1 is not set, so $2 is missing."; return; fi',
    `      mkdir -p "$(dirname "./$2")" && printf '%s' "\${!1}" > "./$2"`,
    '    }',
    ...files.map(({ name, file = '' }) => `    write ${name} ${shellWord(file)}`),
  ];
  const build = [
    '',
    '- name: Build the images',
    `  continue-on-error: true # ${AFTER_FAILED_BUILD}`,
    ...(variables.length === 0 ? [] : ['  env:', ...variables.map((secret) => `    ${mapping(secret)}`)]),
    '  run: |',
    ...builds.map((command) => `    ${command}`),
  ];
  const prepare = (comment: string): readonly string[] => [
    ...installs.map((command) => `- run: ${scalar(command)}`),
    ...reminders(fit, comment),
    ...(files.length === 0 ? [] : write),
    ...(builds.length === 0 ? [] : build),
  ];
  const test = (command: string): string =>
    block(8, [
      ...variables.map((secret) => `  ${mapping(secret)}`),
      'run: |',
      '  # A missing secret arrives as an empty value, which would pass for an empty password.',
      `  secrets=(${variables.map(({ name }) => name).join(' ')})`,
      '  for name in "${secrets[@]}"; do',
      '    [ -n "${!name}" ] || { echo "::warning::The secret $name is not set."; unset "$name"; }',
      '  done',
    ]) + command.replace(/\n +(?=--)/g, ' \\\n            ');
  return template
    .replace(/^ *# Each local node gets.*?\n\n/ms, (step) => (fit.bringsItsNodes ? '' : step))
    .replace(PREPARE, (comment) => block(6, prepare(comment)))
    .replace(/^ *run: >-\n(.*?\n\n)/ms, (step, command: string) => (variables.length === 0 ? step : test(command)));
}

export function githubSecrets(fit: JobFit): string {
  const { secrets } = fit;
  const command = (secret: Secret): string =>
    `gh ${secret.isPassword ? 'secret' : 'variable'} set ${githubName(secret)}` +
    (secret.file === undefined ? '' : ` < ${shellWord(secret.file)}`);
  const where = 'under Settings > Secrets and variables > Actions';
  return [
    `Create these ${secrets.every(({ isPassword }) => isPassword) ? 'secrets' : 'secrets and variables'} ${where}, ` +
      'or with the commands below.',
    ...listing(fit, command),
  ].join('\n');
}

/** GitLab puts a project's variables into the environment of every job, so only files need a line. */
export function gitlabJob(template: string, fit: JobFit): string {
  const { secrets, installs, builds } = fit;
  const names = secrets.map(({ name, file }) => `#   ${name}${file === undefined ? '' : ' (of type File)'}`);
  const variables = names.length === 0 ? [] : ['# It reads these from Settings > CI/CD > Variables:', ...names];
  const head = (original: string): string =>
    (fit.hasContainers ? block(0, PRIVILEGED) : original) + block(0, variables);
  const prepare = (comment: string): readonly string[] => [
    ...(fit.hasCompose ? [INSTALL_COMPOSE] : []),
    ...secrets.flatMap(({ name, file }) =>
      file === undefined
        ? []
        : ['- |', `  if [ -n "$${name}" ]; then install -D -m 644 "$${name}" ${shellWord(`./${file}`)}; fi`],
    ),
    ...installs.map((command) => `- ${scalar(command)}`),
    ...reminders(fit, comment),
    ...builds.map((command) => `- ${scalar(`${command} || true`)} # ${AFTER_FAILED_BUILD}`),
  ];
  const job = template
    .replace(/^# A suite with `cluster: docker`.*\n#.*\n/m, head)
    .replace(PREPARE, (comment) => block(4, prepare(comment)));
  return fit.hasContainers ? withEngine(job) : job;
}

/** Gives the first job of GitLab a Docker engine. */
function withEngine(job: string): string {
  const service = "services: [docker:28-dind] # it sees the checkout at the same path, so the project's mounts work";
  const variables = [
    'DOCKER_HOST: tcp://docker:2376',
    'DOCKER_TLS_CERTDIR: /certs',
    'DOCKER_CERT_PATH: /certs/client',
    "DOCKER_TLS_VERIFY: '1'",
  ];
  return job
    .replace(/^ {2}image: .*\n/m, `$&${block(2, [service])}`)
    .replace('  variables:\n', `$&${block(4, variables)}`);
}

export function gitlabSecrets(fit: JobFit): string {
  const command = ({ name, file, isPassword }: Secret): string =>
    `glab variable set ${name} --raw ` +
    (file === undefined ? `${isPassword ? '--masked ' : ''}--value VALUE` : `--type file < ${shellWord(file)}`);
  return [
    'Create these variables under Settings > CI/CD > Variables, without "Expand variable reference", or with the ' +
      'commands below. A masked value needs at least 8 characters.',
    ...listing(fit, command),
  ].join('\n');
}

function listing({ secrets, usesOwnDatabases }: JobFit, command: (secret: Secret) => string): readonly string[] {
  const note = ({ file, services }: Secret): string => {
    if (file !== undefined) return '# the whole file';
    return services.length === 0 ? '' : `# for ${services.slice(0, 3).join(', ')}`;
  };
  const rows = columns(secrets.map((secret) => [command(secret), note(secret)]));
  const advice = [
    usesOwnDatabases ? OWN_DATABASES : NEW_PASSWORDS,
    ...(secrets.some(({ file }) => file !== undefined) ? ['For a file, upload a copy with made-up ones.'] : []),
    ...(secrets.some(({ file }) => file === undefined) ? ['Enter values without the quotes of .env.'] : []),
  ];
  return [...rows.map((row) => `    ${row}`.trimEnd()), `   ${advice.join(' ')}`];
}
