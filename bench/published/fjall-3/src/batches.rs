//! Writes with write batches. GET, PUT and DELETE act on the key in the path.
//!
//! POST /scan reads a range of keys, and POST /batch changes several keys at once.

use std::error::Error;
use std::path::Path;

use fjall::{Database, Keyspace, OwnedWriteBatch, Readable};
use serde_json::Value;
use tiny_http::Method;

use crate::http::{Answer, Changes, Result, Store};
use crate::{DURABILITY, decode, keyspace_options, scan};

pub struct Batches {
    values: Keyspace,
    db: Database,
}

impl Batches {
    pub fn open(path: &Path) -> Result<Self> {
        let db = Database::builder(path).open()?;
        let values = db.keyspace("values", keyspace_options)?;
        Ok(Self { values, db })
    }

    fn write(&self, action: impl FnOnce(&mut OwnedWriteBatch)) -> Result<Value> {
        let mut batch = self.db.batch().durability(DURABILITY);
        action(&mut batch);
        batch.commit()?;
        Ok(Value::Null)
    }

    fn apply(&self, changes: Changes) -> Result<Value> {
        self.write(|batch| {
            for (key, value) in changes {
                match value {
                    Some(value) => batch.insert(&self.values, key, value.to_string()),
                    None => batch.remove(&self.values, key),
                }
            }
        })
    }
}

impl Store for Batches {
    fn answer(&self, method: &Method, path: &str, body: Value) -> Result<Answer> {
        let result = match (method, path) {
            (Method::Post, "/scan") => scan(&self.db.snapshot(), &self.values, serde_json::from_value(body)?)?,
            (Method::Post, "/batch") => self.apply(serde_json::from_value(body)?)?,
            // Without a snapshot, a read could see a batch that is still being applied.
            (Method::Get, key) => decode(self.db.snapshot().get(&self.values, key)?)?,
            (Method::Put, key) => self.write(|batch| batch.insert(&self.values, key, body.to_string()))?,
            (Method::Delete, key) => self.write(|batch| batch.remove(&self.values, key))?,
            _ => return Ok((405, Value::Null)),
        };
        Ok((200, result))
    }

    /// The README of fjall advises a restart after any of its errors.
    fn is_fatal(error: &(dyn Error + 'static)) -> bool {
        error.is::<fjall::Error>()
    }
}
