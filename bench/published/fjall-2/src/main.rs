//! Puts a keyspace of fjall with two partitions behind HTTP. The arguments are the address and the data folder.
//!
//! GET, PUT and DELETE act on the key in the path.
//! POST /scan reads a range of keys, and POST /batch changes several keys at once.

mod http;

use std::error::Error;
use std::path::Path;

use fjall::{Batch, Config, Keyspace, PartitionCreateOptions, PartitionHandle, PersistMode};
use serde_json::{Value, json};
use tiny_http::Method;

use http::{Answer, Changes, Result, Scan, Store};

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

    /// Reads both partitions at the same instant, and merges their pairs.
    fn scan(&self, (from, to, limit, backward): Scan) -> Result<Value> {
        let instant = self.keyspace.instant();
        let mut pairs = Vec::new();
        for snapshot in self
            .partitions
            .each_ref()
            .map(|partition| partition.snapshot_at(instant))
        {
            let mut range = snapshot.range(from.clone()..to.clone());
            for pair in std::iter::from_fn(|| if backward { range.next_back() } else { range.next() }).take(limit) {
                pairs.push(pair?);
            }
        }
        pairs.sort_by(|(a, _), (b, _)| if backward { b.cmp(a) } else { a.cmp(b) });
        pairs
            .iter()
            .take(limit)
            .map(|(key, bytes)| Ok(json!([str::from_utf8(key)?, serde_json::from_slice::<Value>(bytes)?])))
            .collect()
    }

    fn apply(&self, changes: Changes) -> Result<Value> {
        self.write(|batch| {
            for (key, value) in &changes {
                match value {
                    Some(value) => batch.insert(self.partition(key), key.as_str(), value.to_string()),
                    None => batch.remove(self.partition(key), key.as_str()),
                }
            }
        })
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
    fn answer(&self, method: &Method, path: &str, body: Value) -> Result<Answer> {
        let result = match (method, path) {
            (Method::Post, "/scan") => self.scan(serde_json::from_value(body)?)?,
            (Method::Post, "/batch") => self.apply(serde_json::from_value(body)?)?,
            (Method::Get, key) => self.get(key)?,
            (Method::Put, key) => self.write(|batch| batch.insert(self.partition(key), key, body.to_string()))?,
            (Method::Delete, key) => self.write(|batch| batch.remove(self.partition(key), key))?,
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
