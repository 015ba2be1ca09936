//! Puts a keyspace of fjall with two partitions behind HTTP. The arguments are the address and the data folder.
//!
//! GET, PUT and DELETE act on the key in the path.

mod http;

use std::error::Error;
use std::path::Path;

use fjall::{Batch, Config, Keyspace, PartitionCreateOptions, PartitionHandle, PersistMode};
use serde_json::Value;
use tiny_http::Method;

use http::{Answer, Result, Store};

/// A memtable holds about 100 entries. With the default size, a test would never reach a flush.
const MEMTABLE_BYTES: u32 = 4096;

struct Fjall {
    partitions: [PartitionHandle; 2],
    keyspace: Keyspace,
}

impl Fjall {
    fn open(folder: &Path) -> Result<Self> {
        let keyspace = Config::new(folder.join("keyspace")).open()?;
        let options = || PartitionCreateOptions::default().max_memtable_size(MEMTABLE_BYTES);
        let even = keyspace.open_partition("even", options())?;
        let odd = keyspace.open_partition("odd", options())?;
        Ok(Self {
            partitions: [even, odd],
            keyspace,
        })
    }

    /// Chooses the partition by the sum of the key's bytes.
    fn partition(&self, key: &str) -> &PartitionHandle {
        let sum: usize = key.bytes().map(usize::from).sum();
        &self.partitions[sum % self.partitions.len()]
    }

    fn get(&self, key: &str) -> Result<Value> {
        match self.partition(key).get(key)? {
            Some(bytes) => Ok(serde_json::from_slice(&bytes)?),
            None => Ok(Value::Null),
        }
    }

    /// A durable batch is synced before readers see it. A plain insert would be visible before its `persist`.
    fn write(&self, action: impl FnOnce(&mut Batch)) -> Result<Value> {
        let mut batch = self.keyspace.batch().durability(Some(PersistMode::SyncAll));
        action(&mut batch);
        batch.commit()?;
        Ok(Value::Null)
    }
}

impl Store for Fjall {
    fn answer(&self, method: &Method, key: &str, body: Value) -> Result<Answer> {
        let result = match method {
            Method::Get => self.get(key)?,
            Method::Put => self.write(|batch| batch.insert(self.partition(key), key, body.to_string()))?,
            Method::Delete => self.write(|batch| batch.remove(self.partition(key), key))?,
            _ => return Ok((405, Value::Null)),
        };
        Ok((200, result))
    }

    /// A poisoned keyspace accepts no more writes, and fjall advises a restart.
    fn is_fatal(error: &(dyn Error + 'static)) -> bool {
        matches!(error.downcast_ref(), Some(fjall::Error::Poisoned))
    }
}

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, address, folder] = arguments.as_slice() else {
        return Err("usage: server ADDRESS FOLDER".into());
    };
    // Dropping the store at the end closes the keyspace.
    let store = Fjall::open(Path::new(folder))?;
    http::serve(address, &store)
}
