//! Writes with optimistic transactions. A conflict gets the status 409.
//!
//! GET, PUT and DELETE act on the key in the path, and POST does a compare-and-set on it.
//! POST /scan reads a range of keys, and POST /batch changes several keys at once.
//! POST /txn runs a transaction on lists.

use std::error::Error;
use std::path::Path;
use std::thread;
use std::time::Duration;

use fjall::{Conflict, OptimisticTxDatabase, OptimisticTxKeyspace, OptimisticWriteTx, Readable};
use serde_json::Value;
use tiny_http::Method;

use crate::http::{Answer, Changes, Result, Store};
use crate::{DURABILITY, decode, keyspace_options, scan};

/// A step is "r", "append" or "pause", a key, and the element to append or the milliseconds to wait.
type Step = (String, Option<String>, Value);

pub struct Transactions {
    values: OptimisticTxKeyspace,
    db: OptimisticTxDatabase,
}

impl Transactions {
    pub fn open(path: &Path) -> Result<Self> {
        let db = OptimisticTxDatabase::builder(path).open()?;
        let values = db.keyspace("values", keyspace_options)?;
        Ok(Self { values, db })
    }

    fn commit<T: Into<Value>>(&self, action: impl FnOnce(&mut OptimisticWriteTx) -> Result<T>) -> Result<Answer> {
        let mut transaction = self.db.write_tx()?.durability(DURABILITY);
        let result = action(&mut transaction)?;
        match transaction.commit()? {
            Ok(()) => Ok((200, result.into())),
            Err(Conflict) => Ok((409, Value::Null)),
        }
    }

    fn get(&self, transaction: &impl Readable, key: &str) -> Result<Value> {
        decode(transaction.get(&self.values, key)?)
    }

    fn put(&self, transaction: &mut OptimisticWriteTx, key: &str, value: &Value) -> Result<()> {
        transaction.insert(&self.values, key, value.to_string());
        Ok(())
    }

    fn delete(&self, transaction: &mut OptimisticWriteTx, key: &str) -> Result<()> {
        transaction.remove(&self.values, key);
        Ok(())
    }

    fn cas(&self, transaction: &mut OptimisticWriteTx, key: &str, from: &Value, to: &Value) -> Result<bool> {
        if self.get(transaction, key)? != *from {
            return Ok(false);
        }
        self.put(transaction, key, to)?;
        Ok(true)
    }

    fn apply(&self, transaction: &mut OptimisticWriteTx, changes: Changes) -> Result<()> {
        changes.iter().try_for_each(|(key, value)| match value {
            Some(value) => self.put(transaction, key, value),
            None => self.delete(transaction, key),
        })
    }

    /// Returns the list that each read saw.
    fn run(&self, transaction: &mut OptimisticWriteTx, steps: Vec<Step>) -> Result<Vec<Value>> {
        let mut lists = Vec::new();
        for (kind, key, argument) in steps {
            match (kind.as_str(), key) {
                ("r", Some(key)) => lists.push(self.get(transaction, &key)?),
                ("append", Some(key)) => {
                    let list = self.get(transaction, &key)?;
                    let mut elements = list.as_array().cloned().unwrap_or_default();
                    elements.push(argument);
                    self.put(transaction, &key, &elements.into())?;
                }
                ("pause", None) => {
                    let milliseconds: f64 = serde_json::from_value(argument)?;
                    thread::sleep(Duration::try_from_secs_f64(milliseconds / 1000.0)?);
                }
                _ => return Err(format!("malformed step: {kind}").into()),
            }
        }
        Ok(lists)
    }
}

impl Store for Transactions {
    fn answer(&self, method: &Method, path: &str, body: Value) -> Result<Answer> {
        match (method, path) {
            (Method::Post, "/txn") => self.commit(|transaction| self.run(transaction, serde_json::from_value(body)?)),
            (Method::Post, "/scan") => {
                let pairs = scan(&self.db.read_tx(), self.values.as_ref(), serde_json::from_value(body)?)?;
                Ok((200, pairs))
            }
            (Method::Post, "/batch") => {
                self.commit(|transaction| self.apply(transaction, serde_json::from_value(body)?))
            }
            (Method::Get, key) => Ok((200, self.get(&self.db.read_tx(), key)?)),
            (Method::Put, key) => self.commit(|transaction| self.put(transaction, key, &body)),
            (Method::Post, key) => self.commit(|transaction| self.cas(transaction, key, &body["from"], &body["to"])),
            (Method::Delete, key) => self.commit(|transaction| self.delete(transaction, key)),
            _ => Ok((405, Value::Null)),
        }
    }

    /// The README of fjall advises a restart after any of its errors.
    fn is_fatal(error: &(dyn Error + 'static)) -> bool {
        error.is::<fjall::Error>()
    }
}
