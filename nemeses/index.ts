/**
 * The built-in nemeses. How they get along when several are at work:
 *
 * - Each has a thread, a schedule and a pace of its own, and one fault in force at a time; faults of different nemeses
 *   overlap.
 * - On links, faults of different owners add up: a link is cut while any owner cuts it, delays are summed. Each nemesis
 *   removes its own.
 * - `kill` starts only what it killed, `pause` lets go only what it paused. A paused node can be killed; it is started
 *   by `kill`, and `pause` finds nobody to let go. A node that is down when `pause` comes, or down or paused by others
 *   in what follows, is said to be so in the evidence, and a fault that found nothing to bite has
 *   `effect.observed: false`.
 * - A node that `kill`, `terminate`, `memory`, `power` or `disk` brings down is in its hands from before that until it
 *   answers again (`reserveNode`): none of the others touches it, so nobody starts a program on files that are being
 *   damaged or taken back. A node in other hands is said to be so in the evidence. `slow-fsync` ends no program, and
 *   leaves its node to everyone.
 * - `members` has a node in its hands from before it is taken out until it is a member again; its program goes on
 *   meanwhile, and can be paused and cut off.
 * - A restarted node may be cut off: `System.ready` must not need a quorum.
 * - `healed.observed: false` means that the end of a fault could not be seen in time, with the reason; nothing of the
 *   fault is in force any more, unless the evidence says that a node could not be started or does not go on. Those are
 *   tried again by the next stop and by heal.
 */
import type { Nemesis } from '../src/index.js';
import { clockNemesis } from './clock/index.js';
import { diskNemesis } from './disk/index.js';
import { killNemesis } from './kill/index.js';
import { membersNemesis } from './members/index.js';
import { memoryNemesis } from './memory/index.js';
import { packetNemesis } from './packet/index.js';
import { partitionNemesis } from './partition/index.js';
import { pauseNemesis } from './pause/index.js';
import { powerNemesis } from './power/index.js';
import { slowNemesis } from './slow/index.js';
import { terminateNemesis } from './terminate/index.js';
import { transferNemesis } from './transfer/index.js';

/** Add a new one at the end: what a seed draws depends on the order. */
export const NEMESES: readonly Nemesis[] = [
  partitionNemesis,
  killNemesis,
  pauseNemesis,
  slowNemesis,
  terminateNemesis,
  memoryNemesis,
  packetNemesis,
  clockNemesis,
  powerNemesis,
  diskNemesis,
  membersNemesis,
  transferNemesis,
];
