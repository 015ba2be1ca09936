//! Puts a tree of SurrealKV behind HTTP. The arguments are the address and the data folder.
//!
//! GET, PUT and DELETE act on the key in the path. A conflict gets the status 409.
//! POST /scan reads a range of keys, and POST /batch changes several keys at once.

mod http;

use std::error::Error;
use std::path::Path;

use serde_json::{Value, json};
use surrealkv::Error::{TransactionRetry, TransactionWriteConflict};
use surrealkv::{Durability, LSMIterator, Mode, Tree, TreeBuilder};
use tiny_http::Method;
use tokio::runtime::Runtime;

use http::{Answer, Changes, Result, Scan, Store};

/// With the default size, a test would never reach a flush.
const MEMTABLE_BYTES: usize = 256 << 10;

struct SurrealKv {
    tree: Tree,
    runtime: Runtime,
}

impl SurrealKv {
    fn open(folder: &Path) -> Result<Self> {
        let runtime = Runtime::new()?;
        let builder = TreeBuilder::new()
            .with_path(folder.join("tree"))
            .with_max_memtable_size(MEMTABLE_BYTES);
        // The tree starts its background tasks in the current runtime.
        let tree = runtime.block_on(async { builder.build() })?;
        Ok(Self { tree, runtime })
    }

    fn get(&self, key: &str) -> Result<Value> {
        match self.tree.begin_with_mode(Mode::ReadOnly)?.get(key)? {
            Some(bytes) => Ok(serde_json::from_slice(&bytes)?),
            None => Ok(Value::Null),
        }
    }

    fn scan(&self, (from, to, limit, backward): Scan) -> Result<Value> {
        let transaction = self.tree.begin_with_mode(Mode::ReadOnly)?;
        let mut cursor = transaction.range(from.as_str(), to.as_str())?;
        let mut found = if backward {
            cursor.seek_last()?
        } else {
            cursor.seek_first()?
        };
        let mut pairs = Vec::new();
        while found && pairs.len() < limit {
            let value: Value = serde_json::from_slice(&cursor.value()?)?;
            pairs.push(json!([str::from_utf8(cursor.key().user_key())?, value]));
            found = if backward { cursor.prev()? } else { cursor.next()? };
        }
        Ok(pairs.into())
    }

    /// Commits the changes in one transaction, which is synced before it returns.
    fn apply(&self, changes: Changes) -> Result<Answer> {
        let mut transaction = self.tree.begin()?.with_durability(Durability::Immediate);
        for (key, value) in changes {
            match value {
                Some(value) => transaction.set(key.as_str(), value.to_string().as_str())?,
                None => transaction.delete(key.as_str())?,
            }
        }
        match self.runtime.block_on(transaction.commit()) {
            Ok(()) => Ok((200, Value::Null)),
            Err(TransactionWriteConflict | TransactionRetry) => Ok((409, Value::Null)),
            Err(error) => Err(error.into()),
        }
    }
}

impl Store for SurrealKv {
    fn answer(&self, method: &Method, path: &str, body: Value) -> Result<Answer> {
        match (method, path) {
            (Method::Post, "/scan") => Ok((200, self.scan(serde_json::from_value(body)?)?)),
            (Method::Post, "/batch") => self.apply(serde_json::from_value(body)?),
            (Method::Get, key) => Ok((200, self.get(key)?)),
            (Method::Put, key) => self.apply(vec![(key.into(), Some(body))]),
            (Method::Delete, key) => self.apply(vec![(key.into(), None)]),
            _ => Ok((405, Value::Null)),
        }
    }

    /// SurrealKV does not ask to be opened again after any error.
    fn is_fatal(_: &(dyn Error + 'static)) -> bool {
        false
    }
}

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, address, folder] = arguments.as_slice() else {
        return Err("usage: server ADDRESS FOLDER".into());
    };
    let store = SurrealKv::open(Path::new(folder))?;
    http::serve(address, &store)?;
    Ok(store.runtime.block_on(store.tree.close())?)
}
