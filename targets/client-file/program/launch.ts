import { execa } from 'execa';
import type { ClientPlace, RunningClient } from '../../../src/control/client-place.js';
import { startClientContainer } from '../../../runner/registry/built-ins.js';
import { ownCall } from '../../../src/fence/own-work.js';
import { imageNamedBy } from '../../known-database.js';
import { mistake } from '../mistake.js';
import { startChild } from './child.js';
import { commandFor } from './languages.js';

/** How the program that `--client` names is started. */
export interface Launch {
  /** The value of that option. */
  readonly path: string;
  /** What is run, for messages. */
  readonly shown: string;
  /** Whether the first start may have to download packages and compile. */
  readonly builds: boolean;
  /** Whether it runs in a container among the nodes, and not on this machine. */
  readonly isInside: boolean;
  /** Downloads what it needs, outside the fence. A failure shows again at the start. */
  fetch?(limitMs: number): Promise<unknown>;
  /** Starts it only to ask for its exports. */
  startAlone(): RunningClient;
  /** Throws a usage error if it needs a place, and there is none. */
  start(place: ClientPlace | undefined): RunningClient;
}

/** Returns undefined unless `--client` names a program. */
export function launchOf(path: string): Launch | undefined {
  const image = imageNamedBy(path);
  if (image !== undefined) return launchOfImage(path, image);
  const found = commandFor(path);
  if (found === undefined) return undefined;
  const { command, folder, builds, build } = found;
  const start = (): RunningClient => startChild(command, folder);
  const launch = { path, shown: command.join(' '), builds, isInside: false, startAlone: start, start };
  if (build === undefined) return launch;
  const [tool, ...args] = build;
  return {
    ...launch,
    fetch: (timeout) => ownCall(() => execa(tool, args, { cwd: folder, stdio: 'ignore', reject: false, timeout })),
  };
}

function launchOfImage(path: string, image: string): Launch {
  const start = (place: ClientPlace | undefined): RunningClient => {
    if (place !== undefined) return place.start(image);
    throw mistake('an image can be the client only in the copy of a project', 'Use --compose, or name the program.');
  };
  return { path, shown: image, builds: false, isInside: true, startAlone: () => startClientContainer(image), start };
}
