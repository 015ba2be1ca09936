//! Writes with write batches. GET, PUT and DELETE act on the key in the path.

use std::error::Error;
use std::path::Path;

use fjall::{Database, Keyspace, OwnedWriteBatch};
use serde_json::Value;
use tiny_http::Method;

use crate::http::{Answer, Result, Store};
use crate::{DURABILITY, decode, keyspace_options};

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
}

impl Store for Batches {
    fn answer(&self, method: &Method, key: &str, body: Value) -> Result<Answer> {
        let result = match method {
            Method::Get => decode(self.values.get(key)?)?,
            Method::Put => self.write(|batch| batch.insert(&self.values, key, body.to_string()))?,
            Method::Delete => self.write(|batch| batch.remove(&self.values, key))?,
            _ => return Ok((405, Value::Null)),
        };
        Ok((200, result))
    }

    /// The README of fjall advises a restart after any of its errors.
    fn is_fatal(error: &(dyn Error + 'static)) -> bool {
        error.is::<fjall::Error>()
    }
}
