import type Docker from 'dockerode';
import { knownSecrets, namesSecretFile, secretsIn } from '../../src/internal.js';
import { readText } from './program/files.js';

type Container = Pick<Docker.ContainerInspectInfo, 'Config'>;

export function environmentOf({
  Config,
}: {
  readonly Config: Pick<Container['Config'], 'Env'>;
}): Record<string, string> {
  return Object.fromEntries((Config.Env ?? []).map((entry) => entry.split(/=(.*)/s, 2) as [string, string]));
}

export function argvOf({ Config }: Container): string[] {
  return [Config.Entrypoint ?? [], Config.Cmd ?? []].flat();
}

/** Learns the passwords in these containers' environments and commands, and those in `more`. */
export function learnSecretsOf(containers: readonly Container[], more: readonly string[] = []): void {
  const programs = containers.map((container) => ({
    env: environmentOf(container),
    commands: [argvOf(container), container.Config.Healthcheck?.Test ?? []],
    names: namesOf(container),
  }));
  knownSecrets().addPrograms(programs);
  knownSecrets().addPasswords(more);
}

function namesOf({ Config: { Image, Labels } }: Container): string[] {
  return [Image, Labels?.['com.docker.compose.service']].flatMap((name) => name ?? []);
}

/** The passwords in the files of these containers: secrets, mounted configuration, and what `*_FILE` variables name. */
export async function secretsInFiles(
  docker: Docker,
  containers: readonly Docker.ContainerInspectInfo[],
  morePaths: (info: Docker.ContainerInspectInfo) => readonly string[] = () => [],
): Promise<string[]> {
  const found = containers.flatMap((info) => {
    const named = Object.entries(environmentOf(info))
      .filter(([name]) => namesSecretFile(name))
      .map(([, path]) => path);
    const others = [...info.Mounts.map(({ Destination }) => Destination), ...argvOf(info), ...morePaths(info)].filter(
      (path) => /^\/(run\/secrets\/|\S*\.(conf|cnf|cfg|ini|toml|ya?ml|acl|env|json|properties|sh|sql)$)/.test(path),
    );
    return [...new Set([...named, ...others])].map(async (path) => {
      const text = await readText(docker.getContainer(info.Id), path).catch(() => '');
      return named.includes(path) || path.startsWith('/run/secrets/')
        ? [text, ...secretsIn(text)]
        : secretsIn(text.replace(/^\s*#.*/gm, ''));
    });
  });
  return (await Promise.all(found)).flat();
}
