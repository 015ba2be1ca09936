import type { Endpoint } from './endpoint.js';

/** When an image may be fetched from a registry. If it is not given, FAULTLINE_PULL decides. */
export type Pull = 'missing' | 'never';

/** A system that its owner has already described: in a compose file, or as containers or addresses that run. */
export interface Deployment extends ServiceChoice {
  /** The compose files of `--compose`. */
  readonly compose?: readonly string[];
  /** The project or `label=...` of `--attach`. */
  readonly attach?: string;
  /** The `NAMESPACE/NAME` or `NAMESPACE/SELECTOR` of `--kube`. */
  readonly kube?: string;
  readonly helperImage?: string;
  /** The API server that a plan was made for. No other may get its faults. */
  readonly server?: string;
  /** The addresses of `--at`, as `host:port` or `https://host:port`. */
  readonly at?: readonly string[];
  /** The command of `--start`, which runs the application on this machine, and the folder for it. */
  readonly start?: string;
  readonly startIn?: string;
  /** The variables that the test file sets for that command. A plan does not store them. */
  readonly startEnv?: Readonly<Record<string, string>>;
  /** How long the command may take to answer, in milliseconds. A plan does not store that either. */
  readonly startMs?: number;
  /** The addresses and paths outside the run that the command may use, and `docker` for the engine. Not stored. */
  readonly mayReach?: readonly string[];
  /** Whether it runs a program such as sudo, which the kernel's fence would disable. Not stored. */
  readonly needsPrivileges?: boolean;
  readonly pull?: Pull;
  /** The services of `--service`: the nodes, or one service of the cluster to test. */
  readonly service?: readonly string[];
  /** The known database that `--client` names. */
  readonly database?: string;
  /** Whether the clients may rely on what the nodes' other users set up, such as an application's tables. */
  readonly needsUsers?: boolean;
  /** Whether a client file has operations, which may be meant for any service. */
  readonly hasOperations?: boolean;
  /** Whether the project is a web application, whose clients go to the service that answers HTTP. */
  readonly isApplication?: boolean;
  /** Whether the runs will ask for `ProvisionRequest.tapsStatements`. A plan does not store it here. */
  readonly tapsStatements?: boolean;
  /** The services of an application that no fault may kill. */
  readonly neverKill?: readonly string[];
  /** Those that faults may kill although they might lose data. */
  readonly alsoKill?: readonly string[];
  /** The services that stand in for those of other companies, each with its port. */
  readonly outside?: Readonly<Record<string, number>>;
  /** The names that the tests of an application pass to `api.at`. They need not be those of services. */
  readonly addressed?: readonly string[];
  /** The commands that prepare a copy, in order. A plan does not store them, because they may contain passwords. */
  readonly prepare?: readonly ServiceCommand[];
  /** The commands that replace those of the services in a copy. A plan does not store them either. */
  readonly command?: readonly ServiceCommand[];
  /** What earlier copies have shown. A plan stores the resulting nodes instead. */
  readonly answers?: Answers;
  /** The nodes of the plan, which replace any guess. */
  readonly planned?: readonly Instance[];
  /** The databases to look for among the services, in order of preference. A plan does not store them. */
  readonly databases?: readonly DatabaseHints[];
}

/** A command of a test file. The fields after `line` are the options of `docker compose run`. */
export interface ServiceCommand {
  /** Defaults to the service with the application's own code. */
  readonly service?: string;
  /** In the syntax of a shell. If it is empty, the service's own command runs. */
  readonly line: string;
  readonly entrypoint?: string;
  readonly user?: string;
  readonly workingDir?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** What running servers have shown to be wrong with a guess. */
export interface Answers {
  /** The services that are no nodes, each with the reason. */
  readonly dropped?: Readonly<Record<string, string>>;
  /** The services that form a cluster with each other, and with no others. */
  readonly clusters?: readonly (readonly string[])[];
  /** The services of the tier that answers the client. */
  readonly serving?: readonly string[];
  /** The services that keep running, but never open the port for clients. */
  readonly silent?: readonly string[];
  /** The ports on which the services have answered a handshake. */
  readonly ports?: Readonly<Record<string, number>>;
}

/** What is uncertain about nodes that the user has not named. */
export interface Guess {
  /** The database that their images and commands suggest. */
  readonly database?: string | undefined;
  /** Their services, in sets that the project ties together. Nothing certain ties one set to another. */
  readonly parts: readonly (readonly string[])[];
  /** The services whose commands do not show that they start a server. */
  readonly doubtful: readonly string[];
  /** The command line of each service. It may contain passwords. */
  readonly commands?: Readonly<Record<string, string>>;
  /** The port for clients of each service that has them. */
  readonly ports?: Readonly<Record<string, number>>;
  /** If no hints describe the system and it has several tiers, those that may serve the clients. The first has them. */
  readonly fronts?: readonly FrontTier[];
}

/** A tier that may serve the clients. */
export interface FrontTier {
  readonly services: readonly string[];
  /** The services of the other such tiers that depend on it. */
  readonly above: readonly string[];
  /** Set if it may only be a user of the system. It is then no node, unless it gets the clients. */
  readonly isOutsider?: true;
}

/** How to spot a database among the services of a project. Only a handshake decides which client is used. */
export interface DatabaseHints {
  /** Required. The name in reports and for `--client`. */
  readonly name: string;
  /** Required. The default port for clients. */
  readonly port: number;
  /** Set if many other programs use that port too, so that it is no sign of this database. */
  readonly hasCommonPort?: true;
  /** Whole words that identify the database in an image or program name. Defaults to `name` and `aliases`. */
  readonly imageWords?: readonly string[];
  /** The variables, `--options` and keys of a configuration file that replace the default port. */
  readonly portVariables?: readonly string[];
  /**
   * For a server with several listeners, each of which tells its clients where to go next: those that accept clients.
   * `setting` returns the value of a variable, an `--option` or a key of a configuration file, or else an empty string.
   * If there are any, they decide the port.
   */
  readonly listeners?: (setting: (name: string) => string) => readonly ListenerHints[];
  /** The `--options`, keys of a configuration file and variables that set its data folder. The first one wins. */
  readonly dataVariables?: readonly string[];
  /** Where its images keep the data otherwise. A node whose data is on a tmpfs is never stopped. */
  readonly dataFolders?: readonly string[];
  /** Ports that are often published, but are not for clients. */
  readonly otherPorts?: readonly number[];
  /** Matches a command line that starts a server. Words that end in `-server` count anyway. */
  readonly serverCommand?: RegExp;
  /** Matches a command line that runs one of its tools, which makes the service a job. */
  readonly toolCommand?: RegExp;
  /**
   * The separate server that votes on its failovers, such as Sentinel. `command` matches its image or command line, and
   * `name` the end of its service's name.
   */
  readonly watcher?: { name: string; command: RegExp; port: number; portVariables?: readonly string[] };
  /** Its servers that have different jobs, such as routers and shards. The first entry that matches a server wins. */
  readonly tiers?: readonly TierHints[];
  /** Matches a server that relies on etcd, Consul or ZooKeeper, as PostgreSQL does under Patroni. */
  readonly coordinatedBy?: RegExp;
  /** Of several databases in a project, the lowest rank is tested. Defaults to 0, ahead of the built-in ones. */
  readonly rank?: number;
  /** Set if it often runs beside the system under test, as a store for analytics does. It then ranks lower. */
  readonly isOftenAuxiliary?: true;
  /**
   * Set if these hints apply only to a project without another database, a client file or a test of an application,
   * unless the user names this database or one of its services.
   */
  readonly isLastResort?: true;
}

/** A port on which a server accepts clients. */
export interface ListenerHints {
  readonly port: number;
  /** The address that it gives to its clients. An empty host stands for the server's own name. */
  readonly advertised: { readonly host: string; readonly port: number };
  /** Whether it demands TLS or a login. */
  readonly isSecured: boolean;
}

/** How to spot one tier among the servers of a database. */
export interface TierHints {
  /** The name of the tier, if the names of its services have nothing in common. */
  readonly name: string;
  /** Matches a line of: the image's name, each program with its arguments, `VARIABLE=value`, configuration files. */
  readonly command: RegExp;
  /** The default port of these servers. */
  readonly port: number;
  /** What replaces the default port, if it is not the `portVariables` of the database. */
  readonly portVariables?: readonly string[];
  /** Where its images keep the data, if it is not in the `dataFolders` of the database. */
  readonly dataFolders?: readonly string[];
  /** Set for the tier that clients connect to. The others only get faults. */
  readonly hasClients?: true;
  /** Set if these servers keep no data. */
  readonly isStateless?: true;
}

/** The settings of a client file that replace faultline's guesses about the services. */
export interface ServiceChoice {
  /** The services that clients connect to. */
  readonly nodes?: readonly string[];
  /** Services that get faults like the nodes, but no clients. */
  readonly withoutClients?: readonly string[];
  /** The services of each tier. No service may be in two of them. */
  readonly tiers?: Readonly<Record<string, readonly string[]>>;
  /** The port for clients, inside the containers. */
  readonly port?: number;
  /** The same for single services, if `port` of the client file has a number for each. */
  readonly ports?: Readonly<Record<string, number>>;
  /** Services that a copy omits. */
  readonly leaveOut?: readonly string[];
  /** Services that a copy starts even if no node seems to need them. */
  readonly alsoStart?: readonly string[];
  /** Whether a copy may reach the outside world. */
  readonly internet?: boolean;
}

/** The container or address that a node stands for. */
export interface Instance {
  /** The compose service, which replicas share, or the address. */
  readonly service: string;
  /** A unique name for reports, such as `etcd2`, `replica-1` or `db1:5432`. */
  readonly label: string;
  readonly hasClients: boolean;
  /** The name of its tier. Without one, the instances with clients form a tier, and so do the others. */
  readonly tier?: string;
  /** Set if it keeps nothing that must outlast a restart, as with a gateway. */
  readonly isStateless?: true;
  /** Set if it is only a guessed tier behind the others. A client file's `ready` and `primary` do not expect it. */
  readonly isImplied?: true;
  /** Set if it handles the requests of an application, which the nodes with clients only pass on. */
  readonly isBehindProxy?: true;
  /** Set if it is a part of an application that may answer HTTP on its port for clients. */
  readonly hasHttpPort?: true;
  /** Set if the tests of an application send requests to it by name, with `api.at`. */
  readonly isAddressed?: true;
  /** Set if it stands in for a service of another company. Faults hit the calls to it, but never its program. */
  readonly isOutside?: true;
  /** Set if a stop would destroy its data. Faults that can end a program then spare its whole tier. */
  readonly whyNotStopped?: string;
  /** The operator or custom resource that manages it on Kubernetes, which is expected to replace a lost primary. */
  readonly operator?: string;
  /** Its tmpfs mounts, if it is not known whether they hold data. */
  readonly tmpfs?: readonly string[];
}

/** An instance during a run. It is never stored, because its environment contains passwords. */
export interface LiveInstance extends Instance {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether it is a container, rather than an address. By default, it is one if it has an `argv`. */
  readonly isContainer?: boolean;
  /** The container's entry point and command. A pod shows only those in its manifest. */
  readonly argv: readonly string[];
  /** The name of the container's image. */
  readonly image?: string;
  /** The host names and current addresses by which the other nodes know this one. */
  hosts(): readonly string[];
  /** Whether the container's health check passes. True if there is none. */
  isHealthy(): Promise<boolean>;
  /** Where clients reach another port of the container. */
  endpointAt?(port: number): Promise<Endpoint>;
  /** Reads a small text file from the container, such as a secret. */
  readFile?(path: string): Promise<string>;
  /** Hides the passwords of the whole project, including those in its files. */
  readonly redact?: (text: string) => string;
}

/** What a provider finds out about a deployment without starting or changing anything. */
export interface Layout {
  /** The name of the project, which names the results folder. */
  readonly name: string;
  /** One for each node, in order. Those with clients come first. */
  readonly instances: readonly Instance[];
  /** Tells the user which services are nodes and why. */
  readonly lines: readonly string[];
  /** One line for each service, with its kind and the reason. `--verbose` prints them. */
  readonly details?: readonly string[] | undefined;
  /** The services that use the nodes and are not started, such as the application of a database. */
  readonly unstartedUsers?: readonly string[] | undefined;
  /** Present if the servers may still correct the choice of nodes. */
  readonly guess?: Guess | undefined;
  /** What may be wrong with the project, such as an unset password. The error of a failed start repeats it. */
  readonly caveat?: string | undefined;
  /** A network with fixed addresses, if there is one. Only one copy of the project can then exist at a time. */
  readonly fixedNetwork?: string | undefined;
  /** The API server of a Kubernetes cluster. */
  readonly server?: string;
  /** What faults would put at risk, for the message that asks for consent. */
  readonly atRisk?: readonly string[];
  /** The time that the health checks allow for a start, in milliseconds. */
  readonly startMs?: number;
}
