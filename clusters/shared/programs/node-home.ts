export interface Command {
  readonly cwd: string;
  /** Its whole environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly argv: readonly [string, ...string[]];
}

/** The network and the file system that a node's processes see. */
export interface NodeHome {
  /** The address at which clients reach the node. */
  readonly address: string;
  readonly listenAddress: string;
  /** A folder on the node that disappears with it, if there is one. */
  readonly scratch?: string;
  /** Returns a command that turns into `command` on the node, keeping its PID, or why that cannot be started. */
  enter(command: Command): Command | Error;
  /** Resolves when such a process has turned into its command, or is gone. */
  entered(pid: number): Promise<void>;
  /** Translates a path on the node into one that this process can open. */
  reach(path: string): string;
}

/** The home of a node that shares everything with this process. */
export const SHARED_HOME: NodeHome = {
  address: '127.0.0.1',
  listenAddress: '127.0.0.1',
  enter: (command) => command,
  entered: async () => undefined,
  reach: (path) => path,
};
