import { stringify } from 'yaml';
import { usesPlugAndPlay } from '../../runner/shared/package-manager.js';

export const SUITE_FILE = 'faultline.suite.yaml';
const SCHEMA = './node_modules/faultline/docs/schema/suite.schema.json';

/** A suite or a job that `init` writes. */
export interface NewFile {
  readonly to: string;
  readonly text: string;
  /** What it does, and what the user should do next. */
  readonly about: string;
  readonly next: string;
}

export const MAKE_NIGHTLY = 'Make it a nightly job on github or gitlab:\n    faultline init github';

/** A suite up to its first entry. Options without a value are left out, and `more` are further lines of defaults. */
export function suiteHead(options: Readonly<Record<string, unknown>>, ...more: readonly string[]): string {
  const defaults = Object.entries(options).flatMap(([key, value]) => {
    const values = [value ?? []].flat();
    return values.length === 0 ? [] : `${key}: ${inline(values.length === 1 ? values[0] : values)}`;
  });
  // With Plug'n'Play, the schema has no lasting path.
  const schema = usesPlugAndPlay('.') ? '' : `# yaml-language-server: $schema=${SCHEMA}\n#\n`;
  return `${schema}# Run it with: faultline test --suite ${SUITE_FILE}

name: nightly # the runs are stored in results/nightly/

defaults: # options of \`faultline test\`; an entry can override them
  ${[...defaults, ...more].join('\n  ')}

entries:`;
}

export function inline(value: unknown): string {
  return stringify(value, { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0 }).trimEnd();
}
