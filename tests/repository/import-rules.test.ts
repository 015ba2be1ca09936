import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { cycles, ENTRIES, filesImportedBy, importsOf, violations } from '../support/import-rules.js';
import { PRODUCT_FOLDERS } from '../support/source-files.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const FOLDERS = [...PRODUCT_FOLDERS, 'bench'];

function sources(): readonly string[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
      (name) => `${folder}/${name.replaceAll('\\', '/')}`,
    ),
  ).filter(
    (name) =>
      name.endsWith('.ts') && !name.endsWith('.test.ts') && !name.endsWith('.d.ts') && !name.includes('/testing/'),
  );
}

describe('import rules', () => {
  it('hold for every source file', () => {
    const files = sources();
    expect(files.length).toBeGreaterThan(20);
    expect(files.flatMap((file) => violations(file, readFileSync(join(ROOT, file), 'utf8')))).toEqual([]);
  });

  it("let faultline start programs only through own-work.ts, because the fence takes any other for a client's", () => {
    // These set up the gates, or run in processes without clients.
    const exempt =
      /^(src\/fence\/(own-work|child-gate)|clusters\/ssh\/host\/)|\/(thread-watch|layer-program|main)\.ts$/;
    const direct = /^import (?!type\b)[^;]*'node:child_process'/m;
    const files = sources().filter((file) => !file.startsWith('bench/') && !exempt.test(file));
    expect(files.filter((file) => direct.test(readFileSync(join(ROOT, file), 'utf8')))).toEqual([]);
  });

  it('allow no cycle, not even through a type or a dynamic import', () => {
    const found = cycles(new Map(sources().map((file) => [file, readFileSync(join(ROOT, file), 'utf8')])));
    expect(found, `Move what these files share into a file below them:\n${found.join('\n')}\n`).toEqual([]);
  });

  it('show each cycle once, without the files that only lead to it', () => {
    const texts = {
      'a/main.ts': "import { x } from './x.js'; import { p } from './p.js'; import { z } from 'zod';",
      'a/x.ts': "export * from '../b/y.js';",
      'b/y.ts': "const z = await import('./z.js');",
      'b/z.ts': "import type { X } from '../a/x.js';",
      'a/p.ts': "import { q } from './q.js'; import { x } from './x.js';",
      'a/q.ts': "import { p } from './p.js';",
    };
    expect(cycles(new Map(Object.entries(texts)))).toEqual([
      'a/p.ts -> a/q.ts -> a/p.ts',
      'a/x.ts -> b/y.ts -> b/z.ts -> a/x.ts',
    ]);
  });

  it('leave nothing in src/ that plug-ins cannot reach from its entries', () => {
    // A program is started by its URL, and not imported.
    const reached = new Set([...ENTRIES, ...sources().filter((file) => /^src\/.*-program\.ts$/.test(file))]);
    for (const file of reached) {
      for (const other of filesImportedBy(file, readFileSync(join(ROOT, file), 'utf8'))) reached.add(other);
    }
    expect(sources().filter((file) => file.startsWith('src/') && !reached.has(file))).toEqual([]);
  });

  it.each([
    ['systems/paxos/core/replica.ts', "import { z } from 'zod';"],
    ['systems/paxos/core/replica.ts', "import { readFileSync } from 'node:fs';"],
    ['systems/paxos/core/replica.ts', "import type { Op } from '../../../src/history/op.js';"],
    ['clusters/docker/compose/choose/needs.ts', "import { turnsOf } from '../start/launch.js';"],
    ['systems/paxos/client.ts', "import { History } from '../../src/history/history.js';"],
    ['checkers/append/index.ts', "export * from '../../src/plugin/checker.js';"],
    ['checkers/append/index.ts', "import { plural } from '../../src/text.js';"],
    ['clusters/kube/selection.ts', "import { factsOf } from '../docker/compose/choose/facts.js';"],
    ['clusters/local/cluster.ts', "import { DockerNode } from '../docker/node.js';"],
    ['src/history/history.ts', "import { op } from '../generator/types.js';"],
    ['nemeses/kill/index.ts', "import { FaultlineError } from '../../src/index.js';"],
    ['src/index.ts', "export * from '../../runner/store/schema.js';"],
    ['systems/paxos/core/replica.ts', "import { Host } from '../server/host.js';"],
    ['runner/report/console.ts', "const x = await import('../run/record/interpreter.js');"],
    ['runner/report/console.ts', "import { models } from '../registry/models.js';"],
    ['commands/server/browser.ts', "import { run } from '../../runner/run/run.js';"],
    ['commands/search/search.ts', "import { runBatch } from '../batch/batch.js';"],
    ['commands/cli/image.ts', "import { build } from '../../clusters/docker/index.js';"],
    ['runner/new-folder/file.ts', ''],
    ['runner/run/plan/plan.ts', "import { targetOf } from '../../../targets/target.js';"],
    ['runner/run/run.ts', "import type { Application } from '../../applications/load.js';"],
    ['targets/resolve.ts', "import { applicationIn } from '../../applications/entries/open.js';"],
    ['applications/load.ts', "import { defined } from '../../runner/shared/defined.js';"],
    ['applications/load.ts', "import { openTarget } from '../../commands/open/open-target.js';"],
    ['commands/cli/replay.ts', "import { loadApplication } from '../../applications/load.js';"],
    ['src/explore/explore.ts', "import { realClock } from '../time/clock.js';"],
    ['systems/paxos/explore/index.ts', "import { readFileSync } from 'node:fs';"],
    ['runner/run/run.ts', "import { main } from '../../commands/cli/main.js';"],
    ['runner/run/run.ts', "import { paxosSystem } from '../../systems/paxos/index.js';"],
  ])('forbid in %s: %s', (file, source) => {
    expect(violations(file, source)).toHaveLength(1);
  });

  it.each([
    ['systems/paxos/core/replica.ts', "import { x } from './types.js';"],
    ['systems/paxos/server/host.ts', "import { step } from '../core/index.js'; import { z } from 'zod';"],
    [
      'systems/paxos/explore/index.ts',
      "import { step } from '../core/index.js'; import { explore } from '../../../src/internal.js';",
    ],
    ['nemeses/kill/index.ts', "import { FaultlineError } from '../../src/internal.js';"],
    ['clusters/local/cluster.ts', "import { ProcessNode } from '../shared/programs/process-node.js';"],
    ['nemeses/kill/index.ts', "import { plural } from '../../src/internal.js';"],
    ['commands/cli/main.ts', "import { registry } from '../../runner/registry/built-ins.js';"],
  ])('allow in %s: %s', (file, source) => {
    expect(violations(file, source)).toEqual([]);
  });

  it('see every form of import', () => {
    expect(
      importsOf(
        `import 'a'; import x from "b"; export * from 'c'; const d = import('d'); import type { T } from 'e';\n` +
          `import {\n y,\n} from 'f';`,
      ),
    ).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
  });
});
