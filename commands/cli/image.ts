import { Command } from 'commander';
import { parseFlags } from '../../runner/shared/load-options.js';
import { flag, list, usageError, type OptionSpec } from '../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { EXIT } from '../../src/errors.js';
import { lookUp } from '../../runner/shared/suggest.js';
import {
  systems,
  connectEngine,
  ensureImage,
  listImages,
  removeImages,
  type ImageMode,
  type OwnImage,
} from '../../runner/registry/built-ins.js';
import { notice, printLine, type CliContext } from '../../runner/shared/context.js';
import { helperCommand } from './image-helper.js';
import { commandWith } from './options.js';
import { columns } from '../../runner/shared/columns.js';
import { textWidth } from '../../runner/shared/answer.js';

const BUILD_OPTIONS = {
  offline: {
    flag: '--offline',
    help: 'build from Debian packages, without a registry (needs mmdebstrap and root)',
    parse: flag,
  } satisfies OptionSpec<boolean>,
  online: {
    flag: '--online',
    help: 'build from the official Node.js image, and fail if no registry is reachable',
    parse: flag,
  } satisfies OptionSpec<boolean>,
  system: {
    flag: '--system <names>',
    help: 'include the packages that these systems need (or `all`); a run can use any image that has its packages',
    parse: list,
  } satisfies OptionSpec<readonly string[]>,
  pull: { ...TEST_OPTIONS.pull, help: 'when to pull the official Node.js image: if it is missing, or never' },
  plugin: TEST_OPTIONS.plugin,
  force: { flag: '--force', help: 'rebuild even if the image exists', parse: flag } satisfies OptionSpec<boolean>,
} as const;

type Done = (code: number) => void;

/** `faultline image build | helper | list | remove`: the image that Docker nodes and the helpers in pods run in. */
export function imageCommand(context: CliContext, done: Done): Command {
  return new Command('image')
    .addCommand(buildCommand(context, done))
    .addCommand(helperCommand(context, done))
    .addCommand(listCommand(context, done))
    .addCommand(removeCommand(context, done));
}

function buildCommand(context: CliContext, done: Done): Command {
  return commandWith('build', BUILD_OPTIONS)
    .description(
      'build the image if it is missing, from a registry if one is reachable, otherwise from Debian packages',
    )
    .action(async (flags: Record<string, unknown>) => {
      const options = parseFlags(BUILD_OPTIONS, flags);
      if (options.offline === true && options.online === true)
        throw usageError('--offline cannot be combined with --online');
      let mode: ImageMode = 'auto';
      if (options.offline === true) mode = 'offline';
      if (options.online === true) mode = 'online';
      const names = options.system?.includes('all') === true ? Object.keys(systems) : (options.system ?? []);
      const packages = names.flatMap((name) => lookUp('system', name, systems).packages ?? []);
      const engine = await connectEngine(context.environment);
      const image = await ensureImage({
        engine,
        mode,
        pull: options.pull,
        packages,
        force: options.force === true,
        signal: context.signal,
        log: (line) => notice(context, line),
      });
      printLine(context, `${image.tag} ${image.built ? 'was built' : 'already exists'} (${image.id.slice(0, 19)})`);
      done(EXIT.valid);
    });
}

function listCommand(context: CliContext, done: Done): Command {
  return commandWith('list', {})
    .description("list faultline's images on the Docker engine")
    .action(async () => {
      const { docker } = await connectEngine(context.environment);
      const images = await listImages(docker);
      if (images.length === 0)
        printLine(context, 'No faultline images found. Run `faultline image build` to create one.');
      else for (const line of imageLines(images, context.columns)) printLine(context, line);
      done(EXIT.valid);
    });
}

function removeCommand(context: CliContext, done: Done): Command {
  return commandWith('remove', {})
    .description('remove the faultline images that no container uses')
    .action(async () => {
      const { docker } = await connectEngine(context.environment);
      const lines = await removeImages(docker);
      for (const line of lines) printLine(context, line);
      if (lines.length === 0) printLine(context, 'No faultline images found.');
      done(EXIT.valid);
    });
}

/** A table, or a paragraph for each image where the table is too wide. */
function imageLines(images: readonly OwnImage[], width: number): readonly string[] {
  const rows = images.map(rowOf);
  const table = columns([['KIND', 'IMAGE', 'SIZE', 'CREATED', 'USED BY'], ...rows]);
  if (table.every((line) => line.length < textWidth(width))) return table;
  return rows.map(
    ([kind, name, size, made, users]) => `${kind}  ${name}\n  ${size}, created ${made}, used by: ${users}`,
  );
}

function rowOf(image: OwnImage): readonly string[] {
  const made = new Date(image.createdMs).toISOString().slice(0, 16).replace('T', ' ');
  return [
    image.kind,
    image.tags.join(' ') || image.id.slice(0, 19),
    `${Math.round(image.bytes / 1e6)} MB`,
    made,
    image.usedBy.join(', ') || '-',
  ];
}
