import type { Risk } from '../sql/power.js';

export const FLUSHES_RARELY = 'syncs its log only once a second';

/** The variables that `risksOf` looks at. No server has them all. */
export const DURABILITY = [
  'innodb_flush_log_at_trx_commit',
  'innodb_flush_method',
  'innodb_doublewrite',
  'innodb_doublewrite_files',
  'log_bin',
  'sync_binlog',
  'binlog_storage_engine',
  'relay_log_recovery',
  'Innodb_redo_log_enabled',
] as const;

export function risksOf(values: Partial<Record<(typeof DURABILITY)[number], string>>, isReplica: boolean) {
  const risk = (name: keyof typeof values, unsafe: RegExp, safe: string, harm: string): readonly Risk[] =>
    unsafe.test(values[name] ?? '') ? [{ setting: `${name}=${values[name]}`, harm, cure: `${name}=${safe}` }] : [];
  // MariaDB can keep the binary log in InnoDB, which then syncs it with its own.
  const hasBinlog = values.log_bin === 'ON' && !values.binlog_storage_engine;
  // With 3, MariaDB's commits are durable without the binary log, but its replicas still depend on that.
  const binlogHarm = values.innodb_flush_log_at_trx_commit === '3' ? 'that replicas need' : 'that recovery needs';
  // O_DIRECT bypasses the kernel's cache, but not the disk's. With it, MySQL never syncs its doublewrite files.
  const flushRisks =
    values.innodb_doublewrite_files === undefined
      ? risk('innodb_flush_method', /nosync|littlesync|NO_FSYNC/i, 'O_DIRECT', 'does not sync all that it writes')
      : risk('innodb_flush_method', /nosync|littlesync|O_DIRECT/i, 'fsync', 'does not sync all that it writes');
  return [
    ...risk('Innodb_redo_log_enabled', /OFF/, 'ON with ALTER INSTANCE', 'cannot recover from a crash'),
    ...risk('innodb_flush_log_at_trx_commit', /^[02]$/, '1', FLUSHES_RARELY),
    ...(hasBinlog ? risk('sync_binlog', /^(?!1?$)/, '1', `may lose the end of the binary log ${binlogHarm}`) : []),
    ...flushRisks,
    ...risk('innodb_doublewrite', /OFF|DETECT_ONLY|fast/i, 'ON', 'may be unable to repair a partly written page'),
    ...(isReplica ? risk('relay_log_recovery', /OFF/, 'ON', 'may stop replicating at a torn relay log') : []),
  ];
}
