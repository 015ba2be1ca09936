import type { Command } from 'commander';
import { EXIT } from '../../src/errors.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { connectEngine, ensureImage, helperImageName } from '../../runner/registry/built-ins.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { commandWith } from './options.js';

const OPTIONS = {
  pull: { ...TEST_OPTIONS.pull, help: 'when to pull the official Node.js image: if it is missing, or never' },
} as const;

/** `faultline image helper`: names the node image for `--kube`, and says how to get it into a cluster. */
export function helperCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('helper', OPTIONS)
    .description('build the image that --kube needs, and show how to get it into a cluster')
    .action(async (flags: Record<string, unknown>) => {
      const { pull } = parseFlags(OPTIONS, flags);
      const engine = await connectEngine(context.environment);
      const log = (line: string): void => notice(context, line);
      const { id } = await ensureImage({ engine, mode: 'auto', pull, signal: context.signal, log });
      const name = helperImageName();
      const [repo = '', tag = ''] = name.split(':');
      await engine.docker.getImage(id).tag({ repo, tag });
      context.out(`${instructions(name, `REGISTRY/faultline:${tag}`, engine.facts.architecture).join('\n')}\n`);
      done(EXIT.valid);
    });
}

function instructions(name: string, pushed: string, architecture: string): readonly string[] {
  return [
    `${name} is ready, for ${architecture} machines.`,
    'Each version of faultline needs its own image.',
    '',
    'For a local cluster, load it with one of these commands:',
    `  kind load docker-image ${name}`,
    `  minikube image load ${name}`,
    `  k3d image import ${name}`,
    '',
    'For any other, push it to a registry that the pods can pull from:',
    `  docker tag ${name} ${pushed}`,
    `  docker push ${pushed}`,
    'Then add this option to faultline test:',
    `  --helper-image ${pushed}`,
  ];
}
