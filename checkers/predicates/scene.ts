import { INITIAL, type AnomalyActor } from '../../src/internal.js';
import type { Scene } from '../isolation/explain-scene.js';
import { MARK } from '../isolation/steps.js';
import type { Expansion } from './expand.js';
import type { Row, Write } from './rows.js';
import { idText, queryText, statementText } from './sql.js';
import type { Query, Statement } from './statements.js';

/** Leads from the steps of a violation back to the statements that were expanded into them, and has words for both. */
export class QueryScene {
  constructor(
    readonly scene: Scene,
    readonly expansion: Expansion,
  ) {}

  statement(step: number): Statement {
    const { rows, queries } = this.expansion;
    return rows.statements[this.scene.row(step)]![queries.place[step]!]!;
  }

  row(step: number): Row {
    return this.expansion.rows.all[this.expansion.key[step]!]!;
  }

  /** The version that a step wrote or read. Undefined before the insert, and if it was never written. */
  write(step: number): Write | undefined {
    return this.expansion.rows.writes[this.expansion.value[step]!];
  }

  /** Whether a step is the read of a row that its query did not return. */
  isAbsent(step: number): boolean {
    const { queries, value } = this.expansion;
    const mark = queries.mark[step];
    const isGone = value[step] === INITIAL || this.write(step)?.bucket === null;
    return mark === MARK.absent || mark === MARK.missed || isGone;
  }

  /** The positions of the statements that are shown of a transaction. */
  places(txn: number): readonly number[] {
    return [...new Set(this.scene.stepsOf(txn).map((step) => this.expansion.queries.place[step]!))];
  }

  /** The position of a step's statement among those that are shown. */
  position(step: number): number {
    return this.places(this.scene.row(step)).indexOf(this.expansion.queries.place[step]!);
  }

  /** "row 7". */
  rowName(step: number): string {
    return `row ${idText(this.row(step).id)}`;
  }

  /** "SELECT WHERE bucket = 1". */
  query(read: number): string {
    return queryText(this.statement(read) as Query);
  }

  /** "found row 5 in bucket 1" or "did not find row 5". */
  sight(read: number): string {
    if (this.isAbsent(read)) return `did not find ${this.rowName(read)}`;
    const bucket = this.expansion.versionValue(this.expansion.value[read]!) as number;
    return `found ${this.rowName(read)} in bucket ${bucket}`;
  }

  /** "inserted row 7 into bucket 1", "moved row 5 to bucket 2" or "deleted row 3". `row` replaces the row's name. */
  deed(step: number, row = this.rowName(step)): string {
    const { bucket } = this.write(step)!;
    if (bucket === null) return `deleted ${row}`;
    return this.isInsert(step) ? `inserted ${row} into bucket ${bucket}` : `moved ${row} to bucket ${bucket}`;
  }

  /** "insert of row 7", "move of row 5" or "delete of row 3". */
  deedName(step: number): string {
    if (this.write(step)!.bucket === null) return `delete of ${this.rowName(step)}`;
    return `${this.isInsert(step) ? 'insert' : 'move'} of ${this.rowName(step)}`;
  }

  isInsert(step: number): boolean {
    return this.statement(step).f === 'insert' || this.write(step) === this.row(step).insert;
  }

  actor(txn: number): AnomalyActor {
    const actor = this.scene.role(txn);
    const statements = this.expansion.rows.statements[txn]!;
    const steps = this.places(txn).map((place) => statementText(statements[place]!));
    const omitted = statements.length - steps.length;
    return { ...actor, steps, ...(omitted > 0 && { omitted }) };
  }
}
