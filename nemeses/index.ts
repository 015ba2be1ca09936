/**
 * The built-in nemeses. When several run together, these rules apply:
 *
 * - Each has its own schedule and pace, and one active fault at a time. Faults of different nemeses overlap.
 * - Link faults combine: a link is cut while any owner cuts it, and delays add up. Each nemesis removes only its own.
 * - `kill` restarts only nodes that it killed, and `pause` resumes only nodes that it paused. If a paused node is
 *   killed, `kill` restarts it and `pause` has nothing to resume. The evidence mentions targets that another fault had
 *   stopped or paused. A fault that found nothing to act on has `effect.observed: false`.
 * - `kill`, `terminate`, `memory`, `power` and `disk` reserve a node (`reserveNode`) from before they stop it until it
 *   responds again. The others leave it alone and say so in their evidence, so no program starts on files that are
 *   being damaged or rolled back. `slow-fsync` stops no program and reserves nothing.
 * - `members` reserves a node from before its removal until it has rejoined. Its program keeps running in the meantime,
 *   and can be paused or partitioned.
 * - `race` plays only as a round of its own. It reserves the nodes that it kills.
 * - A restarted node may be partitioned, so `System.ready` must not require a quorum.
 * - `healed.observed: false` means that healing could not be confirmed in time. The fault is no longer active unless
 *   the evidence says that a node could not be restarted or resumed. The next stop and `heal` retry those nodes.
 */
import type { Nemesis } from '../src/internal.js';
import { abandonNemesis } from './abandon/index.js';
import { clockNemesis } from './clock/index.js';
import { connectionNemesis } from './connection/index.js';
import { diskNemesis } from './disk/index.js';
import { jamNemesis } from './jam/index.js';
import { killNemesis } from './kill/index.js';
import { membersNemesis } from './members/index.js';
import { memoryNemesis } from './memory/index.js';
import { packetNemesis } from './packet/index.js';
import { partitionNemesis } from './partition/index.js';
import { pauseNemesis } from './pause/index.js';
import { powerNemesis } from './power/index.js';
import { raceNemesis } from './race/index.js';
import { requestNemesis } from './request/index.js';
import { slowNemesis } from './slow/index.js';
import { terminateNemesis } from './terminate/index.js';
import { transferNemesis } from './transfer/index.js';

/** Add new nemeses at the end, because the choices made from a seed depend on this order. */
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
  raceNemesis,
  jamNemesis,
  requestNemesis,
  abandonNemesis,
  connectionNemesis,
];
