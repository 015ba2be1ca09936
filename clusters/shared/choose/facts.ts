/** A service, as a compose file, its running containers or its pods describe it. */
export interface ServiceFacts {
  readonly name: string;
  /** Its other host names and its fixed addresses. */
  readonly aliases: readonly string[];
  readonly image: string;
  readonly replicas: number;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The text of the files that it mounts, by their paths in the container. */
  readonly files: Readonly<Record<string, string>>;
  /** Whether it may have settings that are not among these facts, because it is built or mounts a folder. */
  readonly hasUnreadFiles: boolean;
  /** Whether the project builds its image. */
  readonly isBuilt?: boolean;
  /** Whether it has a writable volume, including one that its image declares. */
  readonly hasVolume: boolean;
  /** TCP ports inside the container. */
  readonly published: readonly number[];
  readonly exposed: readonly number[];
  readonly hasHealthCheck: boolean;
  /** Whether it has ended, or another service waits for it to end. */
  readonly isJob: boolean;
  /** The services in its `depends_on`. */
  readonly dependsOn?: readonly string[];
  /** Whether it lives in another container's network. */
  readonly sharesNetwork?: boolean;
  readonly storage?: StorageFacts;
}

/** What tells where a service keeps its files. Paths are those in the container, without a slash at the end. */
export interface StorageFacts {
  /** The writable ones, including the volumes that the engine creates for the image. */
  readonly mounts: readonly MountFacts[];
  readonly imageVolumes: readonly string[];
  readonly imageEnv?: Readonly<Record<string, string | undefined>> | undefined;
  readonly workingDir?: string | undefined;
}

export interface MountFacts {
  readonly target: string;
  readonly isTmpfs: boolean;
}
