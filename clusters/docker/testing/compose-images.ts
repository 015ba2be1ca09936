import { messageOf } from '../../../src/internal.js';
import { findCompose } from '../compose/read/resolve.js';
import { findBase, imageVariables, SERVERS } from './stand-in.js';
import { standIn as etcd } from './stand-ins/etcd.js';
import { standIn as postgres } from './stand-ins/postgres.js';
import { standIn as redis } from './stand-ins/redis.js';

/** A one-line reason why the projects in examples/compose cannot run, or undefined if they can. */
export async function composeObstacle(base = SERVERS): Promise<string | undefined> {
  try {
    await findBase(base);
    await findCompose();
    return undefined;
  } catch (error) {
    return messageOf(error).split('\n')[0];
  }
}

/** Makes stand-ins for the images in examples/compose, and returns the variables that select them. */
export function composeImages(): Promise<Record<string, string>> {
  return imageVariables(etcd, redis, postgres);
}
