import type { System } from '../../../src/plugin/system.js';
import { systems } from '../../../runner/registry/built-ins.js';
import { code, table, type Blocks } from './markdown.js';

export function systemsPage(): Blocks {
  return [
    '# Bundled systems and their bugs',
    '`faultline bugs` lists the bugs, and `faultline bugs NAME` explains one: its mistake, its symptom, and the ' +
      'faults and workloads that expose it.',
    ...Object.values(systems).flatMap(systemBlocks),
  ];
}

function systemBlocks({ name, description, options }: System): Blocks {
  const { shape = {} } = options as { readonly shape?: Readonly<Record<string, { readonly description?: string }>> };
  return [
    `## ${code(name)}`,
    description,
    table(
      ['option (`-o name=value`)', 'description'],
      Object.entries(shape).map(([key, field]) => [code(key), field.description ?? '']),
    ),
  ];
}
