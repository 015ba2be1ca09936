//! Puts fjall behind HTTP. The arguments are the way of writing, the address and the data folder.

mod batches;
mod http;
mod transactions;

use std::path::Path;

use fjall::{Keyspace, KeyspaceCreateOptions, PersistMode, Readable, UserValue};
use serde_json::{Value, json};

use batches::Batches;
use http::{Result, Scan};
use transactions::Transactions;

/// Every commit is synced before it returns.
const DURABILITY: Option<PersistMode> = Some(PersistMode::SyncAll);

/// A memtable holds about 100 entries. With the default size, a test would never reach a flush.
const MEMTABLE_BYTES: u64 = 4096;

fn keyspace_options() -> KeyspaceCreateOptions {
    KeyspaceCreateOptions::default().max_memtable_size(MEMTABLE_BYTES)
}

fn decode(stored: Option<UserValue>) -> Result<Value> {
    match stored {
        Some(bytes) => Ok(serde_json::from_slice(&bytes)?),
        None => Ok(Value::Null),
    }
}

fn scan(snapshot: &impl Readable, values: &Keyspace, (from, to, limit, backward): Scan) -> Result<Value> {
    let mut range = snapshot.range(values, from..to);
    std::iter::from_fn(|| if backward { range.next_back() } else { range.next() })
        .take(limit)
        .map(|guard| {
            let (key, bytes) = guard.into_inner()?;
            Ok(json!([str::from_utf8(&key)?, decode(Some(bytes))?]))
        })
        .collect()
}

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, mode, address, folder] = arguments.as_slice() else {
        return Err("usage: server batches|transactions ADDRESS FOLDER".into());
    };
    let path = Path::new(folder).join("database");
    // Dropping the store at the end closes the database.
    match mode.as_str() {
        "batches" => http::serve(address, &Batches::open(&path)?),
        "transactions" => http::serve(address, &Transactions::open(&path)?),
        _ => Err(format!("unknown mode: {mode}").into()),
    }
}
