import { basename, extname } from 'node:path';
import { clip, showValue } from '../shared/text.js';
import { nodesText } from '../store/deployed.js';
import type { LogFile } from '../store/node-logs.js';
import type { StoredPlan, StoredResults, StoredRun } from '../store/schema.js';
import { logText } from '../shared/log-text.js';

export type Fact = readonly [name: string, text: string];

const VERSION = /version\W{1,4}v?\d+\.\d+\.\d|\bstarting \w+ v?\d+\.\d/i;
const FIRST_LINES = 200;

/** What is known about the version of the system under test, and about the settings that decide its promise. */
export function setupFacts(
  { deployed, client = '', systemOptions, promise }: StoredPlan,
  { conditions, sources }: StoredRun,
  { nodes }: StoredResults,
  logs: readonly LogFile[],
): readonly Fact[] {
  const drivers = Object.entries(sources?.packages ?? {}).map((entry) => entry.join(' '));
  const options = Object.entries(systemOptions).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? value : showValue(value)}`,
  );
  const facts = {
    Database: deployed?.database?.summary,
    'Version in the log': deployed?.database === undefined ? versionLine(logs) : undefined,
    Image: [...new Set(nodes.flatMap(({ image }) => image ?? []))].join(', '),
    Conditions: conditions?.replace(/^clients: /, ''),
    Options: options.join(', '),
    Client: [...(extname(client) === '' ? [] : [basename(client)]), ...drivers].join(', '),
    Promise: deployed && promise,
    Nodes: deployed && nodesText(deployed),
  };
  return Object.entries(facts).flatMap(([name, text]) => (text ? [[name, text] as const] : []));
}

function versionLine(logs: readonly LogFile[]): string | undefined {
  const line = logs
    .flatMap(({ node, lines }) => (node === undefined ? [] : lines.slice(0, FIRST_LINES)))
    .find((line) => VERSION.test(line));
  return line && `“${clip(logText(line), 100)}”`;
}
