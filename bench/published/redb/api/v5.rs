//! Holds the calls that are specific to redb 5.

use redb::{CompactionError, CompactionMode, Database, ReadTransaction, ReadableDatabase, TransactionError};

pub fn begin_read(db: &Database) -> Result<ReadTransaction, TransactionError> {
    db.begin_read()
}

pub fn compact(db: &mut Database) -> Result<bool, CompactionError> {
    db.compact(CompactionMode::default())
}
