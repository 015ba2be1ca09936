import type { Command } from 'commander';
import { accessOf, HOST_OPTIONS, nodeCountOf } from '../../src/options/host-options.js';
import { parseFlags } from '../shared/load-options.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { flag, integer, list, text } from '../../src/options/option-spec.js';
import { CAPABILITIES, type Capability } from '../../src/control/capability.js';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT, FaultlineError, messageOf } from '../../src/errors.js';
import { clusters, nemeses, systems } from '../registry/built-ins.js';
import type { Nemesis } from '../../src/plugin/nemesis.js';
import type { System } from '../../src/plugin/system.js';
import type { CliContext } from '../shared/context.js';
import { examineAdapter } from './doctor-system.js';
import { obstacles } from '../run/plan/nemeses.js';
import { commandWith } from './options.js';
import { lookUp } from '../shared/suggest.js';
import { columns } from '../shared/columns.js';

const OPTIONS = {
  cluster: {
    flag: '--cluster <names>',
    help: 'which clusters to ask about, with commas',
    defaultText: 'all',
    parse: list,
  },
  nodes: {
    flag: '--nodes <n>',
    help: 'how many nodes a run is to have',
    defaultText: '5; with --system 3, or its own',
    parse: integer(1, 99),
  },
  system: {
    flag: '--system <name>',
    help: 'checks the adapter of this system on real nodes, and not the host',
    parse: text,
  },
  workload: {
    flag: '--workload <names>',
    help: 'with --system: the workloads that it is checked with',
    defaultText: 'all of the system',
    parse: list,
  },
  option: TEST_OPTIONS.option,
  ...HOST_OPTIONS,
  json: { flag: '--json', help: 'one JSON object a cluster, or a check, on standard output', parse: flag },
} as const;

/**
 * `faultline doctor`: what this host (or the engine it talks to) can do, and what would help where it cannot. Exit code
 * 0 if every cluster asked about can be used.
 */
export function doctorCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('doctor', OPTIONS).action(async (flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    if (options.system !== undefined)
      return done(await examineAdapter({ ...options, system: options.system }, context));
    const system = lookUp('system', 'paxos', systems);
    const access = accessOf(options);
    // If no ssh hosts were named, that is not a problem of this machine.
    const all = Object.values(clusters)
      .filter((provider) => provider.hosts !== true || access !== undefined)
      .map(({ name }) => name);
    const names = options.cluster === undefined || options.cluster.join() === 'all' ? all : options.cluster;
    let usable = true;
    for (const name of names) {
      const provider = lookUp('cluster', name, clusters);
      const report = await provider
        .examine({
          nodeCount: nodeCountOf(options),
          ...(access === undefined ? {} : { access }),
          signal: context.signal,
        })
        .catch((error: unknown) => unusable(name, error));
      usable &&= report.facts.every(({ ok }) => ok);
      context.out(
        options.json === true ? `${JSON.stringify(plain(report, system))}\n` : `${reportText(report, system)}\n`,
      );
    }
    done(usable ? EXIT.valid : EXIT.crash);
  });
}

/** A report of a cluster that cannot even be asked. */
function unusable(provider: string, error: unknown): HostReport {
  const remedy = error instanceof FaultlineError ? error.hint : undefined;
  return {
    provider,
    facts: [
      {
        what: provider === 'docker' ? 'engine' : 'host',
        ok: false,
        detail: messageOf(error),
        ...(remedy === undefined ? {} : { remedy }),
      },
    ],
    capabilities: new Map(),
  };
}

function reportText(report: HostReport, system: System): string {
  const facts = report.facts.map(({ what, ok, detail, remedy }) => [
    mark(ok),
    what,
    `${detail}${remedy === undefined ? '' : ` (${remedy})`}`,
  ]);
  const capabilities = [...report.capabilities].map(([capability, support]) => [
    mark(support.ok),
    CAPABILITIES[capability],
    support.ok ? support.by : `${support.why}${support.remedy === undefined ? '' : ` (${support.remedy})`}`,
  ]);
  const faults =
    report.capabilities.size === 0
      ? []
      : Object.values(nemeses).map((nemesis) => {
          const found = obstacles(nemesis, report, system);
          const fromSystem = found.length === 0 ? helpOf(nemesis, report) : [];
          if (fromSystem.length > 0)
            return [
              'if',
              `nemesis ${nemesis.name}`,
              `the system itself can ${fromSystem.map((capability) => CAPABILITIES[capability]).join(' and ')}, ` +
                `as ${ableTo(fromSystem).join(' and ')} can`,
            ];
          return [
            mark(found.length === 0),
            `nemesis ${nemesis.name}`,
            found.length === 0
              ? nemesis.description
              : `cannot ${found.map(({ capability }) => CAPABILITIES[capability]).join(', ')}`,
          ];
        });
  return [
    `Cluster ${report.provider}`,
    ...columns([...facts, ...capabilities, ...faults]).map((line) => `  ${line}`),
    '',
  ].join('\n');
}

/** What a nemesis needs that no host gives, and so the system has to. */
function helpOf({ needs }: Nemesis, report: HostReport): readonly Capability[] {
  return needs.filter((capability) => report.capabilities.get(capability)?.ok !== true);
}

function ableTo(needs: readonly Capability[]): readonly string[] {
  return Object.values(systems)
    .filter(({ capabilities = [] }) => needs.every((capability) => capabilities.includes(capability)))
    .map(({ name }) => name);
}

function mark(ok: boolean): string {
  return ok ? 'yes' : 'no';
}

/** The report as JSON, every capability and every nemesis with its answer. */
function plain(report: HostReport, system: System): unknown {
  const capabilities = Object.fromEntries(
    [...report.capabilities].map(([name, support]: readonly [Capability, unknown]) => [name, support]),
  );
  const able = Object.fromEntries(
    Object.values(nemeses).map((nemesis) => [nemesis.name, obstacles(nemesis, report, system)]),
  );
  const help = Object.fromEntries(
    Object.values(nemeses).flatMap((nemesis) =>
      helpOf(nemesis, report).length > 0 && able[nemesis.name]?.length === 0
        ? [[nemesis.name, helpOf(nemesis, report)]]
        : [],
    ),
  );
  return { provider: report.provider, facts: report.facts, capabilities, obstacles: able, systemHelps: help };
}
