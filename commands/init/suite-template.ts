/** The one suite that `init` writes, whatever it tests. It names no faults, so each run gets all that fit. */
import { stringify } from 'yaml';
import { usesPlugAndPlay } from '../../runner/shared/package-manager.js';
import { SUITE_FILE, type NewFile } from './file.js';

const SCHEMA = './node_modules/faultline/docs/schema/suite.schema.json';

/** The runs of the entry "all faults". They are enough for five workloads to take turns. */
const VARIED_RUNS = 8;

/** What a suite tests. */
export interface Subject {
  /** The options of all entries. Those without a value are left out. */
  readonly defaults: Readonly<Record<string, unknown>>;
  /** Lines of comment below the defaults. */
  readonly comments?: readonly string[];
  /** Several test files, each of which gets every entry. */
  readonly apps?: readonly string[];
  /** The number of runs after which each workload has had its turn, if that is known. */
  readonly workloadPeriod?: number;
  /** The workloads to search in simulation, if the system can be simulated. */
  readonly simulated?: readonly string[];
  /** What the suite tests, and what else the user should know, in sentences. */
  readonly about: string;
  readonly notes?: readonly string[];
}

/** The suite for a subject, and the next steps. */
export function suiteFile(subject: Subject): NewFile {
  const variedRuns = Math.max(VARIED_RUNS, subject.workloadPeriod ?? 0);
  const sections = [head(subject) + realEntries(subject, variedRuns), ...searchEntry(subject)];
  return {
    to: SUITE_FILE,
    text: `${sections.join('\n\n')}\n`,
    about: subject.about,
    next: [contents(subject, variedRuns), ...(subject.notes ?? []), ...nextSteps(subject)].join('\n'),
  };
}

function head({ defaults, comments = [] }: Subject): string {
  const options = Object.entries(defaults).flatMap(([key, value]) => {
    const values = [value ?? []].flat();
    if (values.length === 0) return [];
    return `${key}: ${inline(values.length === 1 ? values[0] : values)}`;
  });
  // With Plug'n'Play, the schema has no lasting path.
  const schema = usesPlugAndPlay('.') ? '' : `# yaml-language-server: $schema=${SCHEMA}\n#\n`;
  return `${schema}# Run it with: faultline test --suite ${SUITE_FILE}

name: nightly # the runs are stored in results/nightly/

defaults: # options of \`faultline test\`; an entry can override them
  ${[...options, ...comments.map((line) => `# ${line}`)].join('\n  ')}

entries:
`;
}

function realEntries({ apps }: Subject, variedRuns: number): string {
  const matrix = apps === undefined ? '' : `\n    matrix:\n      app: ${inline(apps)}`;
  return `  # The same test as \`faultline test\` alone, with every fault that fits the system.
  - name: default run
    pinned: true # it has the same schedule every night, and starts first${matrix}

  - name: no faults
    nemesis: none${matrix}

  # These runs divide all sequences of faults. The workloads take turns, and each night has new seeds.
  - name: all faults
    seeds: ${variedRuns}${matrix}`;
}

function searchEntry({ simulated }: Subject): readonly string[] {
  if (simulated === undefined) return [];
  return [
    `  # Shards divide these short runs. The first failure ends the search, and can be repeated exactly.
  - name: simulated
    cluster: sim
    time: 10s
    runs: 3000
    budget: 5m
    matrix:
      workload: ${inline(simulated)}`,
  ];
}

function contents({ apps, simulated }: Subject, variedRuns: number): string {
  const who = apps === undefined ? 'It has' : 'Each file gets';
  const search = simulated === undefined ? '' : ' It also searches for failures in simulation.';
  return `${who} a default run, a run without faults, and ${variedRuns} more runs with all faults.${search}`;
}

function nextSteps({ defaults }: Subject): readonly string[] {
  const needs = defaults['compose'] === undefined ? '' : ' Even the list needs Docker and the passwords.';
  return [
    `List the runs and their total time, or leave out --dry-run to run them.${needs}`,
    `    faultline test --suite ${SUITE_FILE} --dry-run`,
    'Make it a nightly job on github or gitlab:',
    '    faultline init github',
  ];
}

function inline(value: unknown): string {
  const style = { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0 } as const;
  // A command may have several lines, which a block would not indent.
  const isMultiline = typeof value === 'string' && value.includes('\n');
  return isMultiline ? JSON.stringify(value) : stringify(value, style).trimEnd();
}
