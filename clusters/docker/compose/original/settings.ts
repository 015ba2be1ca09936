/** Finds the settings with which a copy may send its clients elsewhere, such as Kafka's advertised listeners. */
import { resolve } from 'node:path';
import { textAt } from '../choose/facts.js';
import { unescaped, type Project, type Service } from '../read/project.js';

/** A setting, which is never shown with its text, because that may hold a password. */
export interface Setting {
  readonly service: string;
  /** Such as "KAFKA_ADVERTISED_LISTENERS of the service kafka". */
  readonly name: string;
  readonly text: string;
}

/** An address that a setting names. A host whose port is set apart from it has none. */
export interface NamedAddress {
  readonly setting: Setting;
  readonly host: string;
  readonly port?: number;
}

const HOST_AND_PORT = /(?<![\w.-])(?:\[([\da-f:.]+)\]|([a-z\d][\w.-]*)):(\d{2,5})(?!\w)/gi;
/** As in `ADVERTISED_HOST_NAME=localhost`, `--cluster-announce-ip 127.0.0.1` and `broadcast_rpc_address: localhost`. */
const ANNOUNCED_HOST = /(?:advertis|announc|broadcast)[\w.-]*(?:\s*[=:]\s*|\s+)["']?([\w.-]+)(?![\w.:-])/gi;

/** The settings of these services, and the files that they get. */
export function settingsOf(project: Project, services: readonly string[]): readonly Setting[] {
  return services.flatMap((service) =>
    textsOf(project.file.services[service] ?? {}, project).map(([name, text]) => {
      return { service, name: `${name} of the service ${service}`, text };
    }),
  );
}

export function addressesIn(setting: Setting): readonly NamedAddress[] {
  const { text } = setting;
  const whole = [...text.matchAll(HOST_AND_PORT)].map(([, ipv6, name = '', port]) => {
    return { setting, host: ipv6 ?? name, port: Number(port) };
  });
  const hosts = [...text.matchAll(ANNOUNCED_HOST)].map(([, host = '']) => ({ setting, host }));
  // A server listens at a wildcard, and a number alone is no host.
  return [...whole, ...hosts].filter(({ host }) => !/^(0\.0\.0\.0|::|\d+)$/.test(host));
}

/** The settings that may have sent a client to an address: those that name it, or else its host or its port. */
export function settingsNaming(settings: readonly Setting[], host: string, port: number): readonly Setting[] {
  const naming = (fits: (address: NamedAddress) => boolean): readonly Setting[] =>
    settings.filter((setting) => addressesIn(setting).some(fits));
  const number = new RegExp(`(?<![\\w.:])${port}(?![\\w.])`);
  const candidates = [
    naming((address) => address.host === host && address.port === port),
    naming((address) => address.host === host && address.port === undefined),
    naming((address) => address.port === port),
    settings.filter(({ text }) => number.test(text)),
  ];
  return candidates.find((found) => found.length > 0) ?? [];
}

function textsOf(service: Service, { file, paths, directory }: Project): readonly (readonly [string, string])[] {
  const { environment = {}, entrypoint, command, volumes = [], configs = [] } = service;
  const read = (path: unknown): string => (typeof path === 'string' ? textAt(resolve(directory, unescaped(path))) : '');
  const mounted = (source = ''): string => {
    const path = paths[source];
    if (path?.kind === 'file') return path.text ?? '';
    return path?.kind === 'folder' && path.isSmall === true ? read(source) : '';
  };
  const configured = (source: string): string => {
    const { content, file: path } = file.configs?.[source] ?? {};
    return typeof content === 'string' ? content : read(path);
  };
  return [
    ...Object.entries(environment).map(([name, value]) => [name, `${name}=${value ?? ''}`] as const),
    ['the entry point', entrypoint?.join(' ') ?? ''],
    ['the command', command?.join(' ') ?? ''],
    ...configs.map(({ source }) => [`the config ${source}`, configured(source)] as const),
    ...volumes.map(({ source, target }) => [`the mount ${target}`, mounted(source)] as const),
  ];
}
