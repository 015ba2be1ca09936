/** What the watch, its launcher and its supervisor tell each other. */

/** The variable in which the launcher gets its `Launch`, as JSON. A command line would be visible to other users. */
export const LAUNCH_VARIABLE = 'FAULTLINE_LAUNCH';

/** How a launcher reaches the supervisor. */
export interface Channel {
  /** The abstract name of a Unix socket. */
  readonly name: string;
  /** Begins each message, because any process can send to that socket. */
  readonly password: string;
}

export interface Launch {
  readonly channel: Channel;
  readonly node: string;
  readonly argv: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
}

export interface UnixAddress {
  /** As the program has written it. An abstract name begins with `@`. */
  readonly path: string;
  /** The same for all processes that mean this socket, whatever their namespaces and working directories. */
  readonly identity: string;
}

export interface TcpAddress {
  /** In the notation of the kernel's tables. See `Place`. */
  readonly address: string;
  readonly port: number;
}

/** What a process has done. `inode` identifies its socket. */
export type Act =
  | { readonly kind: 'bind' | 'connect'; readonly inode: string; readonly at: UnixAddress | TcpAddress }
  | { readonly kind: 'listen'; readonly inode: string }
  /** It has set up io_uring, whose work no filter sees. */
  | { readonly kind: 'ring' }
  /** It cannot go on under the watch, and waits until it is killed. */
  | { readonly kind: 'hindered'; readonly why: string }
  /** Its calls cannot be read. */
  | { readonly kind: 'unseen'; readonly why: string };

export type Report = Act & { readonly node: string };
