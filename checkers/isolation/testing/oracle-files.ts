/** The small histories of ../shared/data/oracle with their verdicts. */
import { recorded } from '../../testing/corpora.js';
import type { IsolationLevel } from '../levels.js';
import { txnsOf, type Event, type Sample } from './steps.js';

export interface OracleCase extends Sample {
  /** Levels that the definitions leave open are missing. */
  readonly allowed: Readonly<Partial<Record<IsolationLevel, boolean>>>;
}

const FIELDS: Readonly<Record<string, IsolationLevel>> = {
  strict: 'strict-serializable',
  session_ser: 'strong-session-serializable',
  ser: 'serializable',
  strong_si: 'strong-snapshot-isolation',
  session_si: 'strong-session-snapshot-isolation',
  si: 'snapshot-isolation',
  rc: 'read-committed',
  ru: 'read-uncommitted',
};

/** The files, each with its number of histories. */
export const ORACLE_FILES = [
  ['list-append.ndjson', 1000],
  ['levels-lists.jsonl', 634],
  ['levels-registers.jsonl', 630],
] as const;

export function recordsOf<T>(file: string): readonly T[] {
  return recorded(file)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as T);
}

export function oracleCases(file: string): readonly OracleCase[] {
  type Row = Record<string, unknown> & { history: readonly Event[]; allowed?: OracleCase['allowed'] };
  return recordsOf<Row>(`oracle/${file}`).map((row) => {
    const fields = Object.entries(FIELDS).filter(([field]) => typeof row[field] === 'boolean');
    const allowed = row.allowed ?? Object.fromEntries(fields.map(([field, level]) => [level, row[field]]));
    const { 'read-uncommitted': uncommitted, ...others } = allowed as OracleCase['allowed'];
    // The files take a transaction in doubt for committed once it is read, which read uncommitted does not allow.
    const isOpen = uncommitted === false && txnsOf(row.history).some(({ outcome }) => outcome === 'info');
    return { events: row.history, hasLists: !file.includes('registers'), allowed: isOpen ? others : allowed };
  });
}
