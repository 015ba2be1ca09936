import { posix, relative } from 'node:path';
import { freeName, tmpfsOf, unescaped, type Mount, type Project, type Service } from '../read/project.js';

/** Where servers write, for images that declare no VOLUME. */
const DATA_PATH = /^\/var\/(lib|log)\/|^\/bitnami(\/|$)|(data|datadir|\blogs?|storage|store)\d*(\/db)?$/;
const CONFIG_PATH = /\b(etc|conf|config|certs?|(pre)?initdb)\b/;
/** Paths that refer to the engine's host, and so are never copied or uploaded. */
export const OF_THE_MACHINE = /^\/($|(proc|sys|dev|lib|var\/(log|lib\/docker))(\/|$))/;

const isWithin = (path: string, folder: string): boolean => posix.join(path, '/').startsWith(posix.join(folder, '/'));
const isSame = (a: string, b: string): boolean => isWithin(a, b) && isWithin(b, a);

/** Rewrites mounts so that a copy can write only to its own volumes and files. */
export class Mounts {
  /** The host paths that became empty volumes, and those that became read-only. */
  readonly emptied = new Set<string>();
  readonly frozen = new Set<string>();
  /** For each volume that starts as a copy of a host folder, that folder. */
  readonly seeds = new Map<string, string>();
  /** The volumes among those whose folders are too large for a plain copy. */
  readonly largeSeeds = new Set<string>();
  readonly #project: Project;
  readonly #taken: Record<string, unknown>;
  /** The volume for each data folder. Services that share the folder share the volume. */
  readonly #folders = new Map<string, string>();
  /** The same for the other writable folders, such as the sources. */
  readonly #copiedFolders = new Map<string, string>();
  /** The files that some service may write, if they are small enough to copy. */
  readonly #smallFiles = new Set<string>();

  constructor(project: Project, nodes: readonly string[]) {
    this.#project = project;
    this.#taken = { ...project.file.volumes };
    for (const [name, { volumes = [] }] of Object.entries(project.file.services)) {
      for (const mount of volumes.filter(({ type }) => type === 'bind')) this.#sort(name, mount, nodes.includes(name));
    }
  }

  /** The mounts of a service. Those of a node, which has a `label`, get names so that its holder can share them. */
  of(name: string, service: Service, label?: string, addedVolume?: string): Mount[] {
    const mounts = [...(service.volumes ?? []), ...(label === undefined ? [] : this.#implied(name, service))];
    if (addedVolume !== undefined) mounts.push({ type: 'volume', target: addedVolume });
    return mounts.map((mount) => {
      if (mount.type === 'bind') return this.#replaceBind(mount);
      const isAnonymous = mount.type === 'volume' && (mount.source ?? '') === '';
      return isAnonymous && label !== undefined ? { ...mount, source: this.#newVolume(label, mount.target) } : mount;
    });
  }

  /** The writable volumes among these mounts that start empty. */
  writable(mounts: readonly Mount[]): { source: string; target: string }[] {
    return mounts
      .filter(({ type, source = '', read_only }) => type === 'volume' && read_only !== true && !this.seeds.has(source))
      .map(({ source = '', target }) => ({ source, target }));
  }

  /** Decides what takes the place of a host path. One that fits nowhere becomes read-only. */
  #sort(name: string, mount: Mount, isNode: boolean): void {
    const { source = '', target, read_only } = mount;
    const path = this.#project.paths[source];
    if (this.#isData(name, mount, isNode)) {
      this.#folders.set(source, this.#newVolume(name, target));
      return;
    }
    if (read_only === true) return;
    const isCopied = path?.kind === 'folder' && (path.isSmall === true || !OF_THE_MACHINE.test(source));
    if (isCopied) this.#copiedFolders.set(source, this.#newVolume(name, target));
    if (path?.kind === 'file' && path.isSmall === true) this.#smallFiles.add(source);
  }

  #replaceBind({ type, source = '', target, read_only = false, bind }: Mount): Mount {
    const volume = this.#folders.get(source);
    if (volume !== undefined) {
      this.emptied.add(this.#shown(source));
      return { type: 'volume', source: volume, target, read_only };
    }
    const seeded = this.#copiedFolders.get(source);
    if (seeded !== undefined) {
      const path = this.#project.paths[source];
      this.seeds.set(seeded, unescaped(source));
      if (path?.kind === 'folder' && path.isSmall !== true) this.largeSeeds.add(seeded);
      return { type: 'volume', source: seeded, target, read_only, volume: { nocopy: true } };
    }
    const readOnly = { type, source, target, read_only: true };
    if (this.#smallFiles.has(source)) return { ...readOnly, 'x-copy': read_only ? 'ro' : 'rw' };
    if (!read_only) this.frozen.add(this.#shown(source));
    // The private SELinux label `Z` would lock the original out, and propagation would reach the host.
    return bind?.selinux === 'z' ? { ...readOnly, bind: { selinux: 'z' } } : readOnly;
  }

  #declared(name: string): readonly string[] {
    return this.#project.images[name]?.volumes ?? [];
  }

  /** The anonymous volumes that the engine would create for the image. */
  #implied(name: string, service: Service): Mount[] {
    if (service.volumes_from !== undefined) return [];
    const covered = [...(service.volumes ?? []).map(({ target }) => target), ...tmpfsOf(service)];
    return this.#declared(name)
      .filter((path) => !covered.some((target) => isSame(target, path)))
      .map((target) => ({ type: 'volume', target }));
  }

  #isData(name: string, { source = '', target, read_only }: Mount, isNode: boolean): boolean {
    const kind = this.#project.paths[source]?.kind ?? 'empty';
    if (kind !== 'folder' || read_only === true) return kind === 'empty';
    if (CONFIG_PATH.test(target)) return false;
    if (this.#declared(name).some((path) => isSame(path, target))) return true;
    return isNode && (DATA_PATH.test(target) || this.#declared(name).some((path) => isWithin(target, path)));
  }

  #newVolume(owner: string, target: string): string {
    const name = freeName(keyOf(owner, target), this.#taken);
    this.#taken[name] = true;
    return name;
  }

  #shown(source: string): string {
    return isWithin(source, this.#project.directory) ? `./${relative(this.#project.directory, source)}` : source;
  }
}

const keyOf = (owner: string, target: string): string => `${owner}${target.replace(/\W/g, '-')}`;
