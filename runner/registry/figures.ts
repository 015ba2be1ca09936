/** The constants and tables of built-in plug-ins that the reference quotes. */
export { ENOUGH_WRITES } from '../../checkers/coverage/few-writes.js';
export { TOLERATE_ONE_IN } from '../../checkers/coverage/untested.js';
export { KINDS as TRANSACTION_KINDS } from '../../checkers/isolation/words.js';
export { KINDS as LOG_KINDS } from '../../checkers/log/index.js';
export { RULES as LOG_RULES } from '../../checkers/log/words.js';
export { MAX_PAIRS } from '../../checkers/predicates/rows.js';
export { ENOUGH_COMMITS, LEAST_SHARE as LEAST_COMMITTED } from '../../checkers/shared/aborts.js';
export { ENOUGH_ATTEMPTS } from '../../checkers/stats/evidence.js';
export { SILENT_MS as PREPARE_SILENT_MS, TOTAL_MS as PREPARE_MS } from '../../clusters/docker/compose/start/prepare.js';
export { START_MS as PROJECT_START_MS } from '../../clusters/docker/compose/start/start.js';
export { PROGRAM_BYTES, VOLUME_BYTES } from '../../clusters/docker/provision.js';
export { TO_START as POD_ROOM_BYTES } from '../../clusters/kube/memory.js';
export { MOST_KEPT_BYTES, WRITE_BACK_MS } from '../../clusters/shared/power/cached-folder.js';
export { ROOM as REDIS_ROOM } from '../../systems/redis/known/eviction.js';
export { RESERVE as QUOTA_RESERVE } from '../../systems/shared/quota.js';
