//! Puts one table of redb behind HTTP. The arguments are the address and the data folder.
//!
//! GET, PUT and DELETE act on the key in the path, and POST does a compare-and-set on it.
//! POST /scan reads a range of keys, and POST /batch changes several keys at once.
//! POST /txn runs a transaction on lists, and POST /compact compacts the file.

mod api;
mod http;

use std::error::Error;
use std::path::Path;
use std::sync::RwLock;

use redb::{CommitError, CompactionError, StorageError, TableError, TransactionError};
use redb::{Database, ReadOnlyTable, ReadableTable, Table, TableDefinition};
use serde_json::{Value, json};
use tiny_http::Method;

use http::{Answer, Changes, Result, Scan, Store};

type Text = &'static str;

/// A step is "r" or "append", a key, and the element to append.
type Step = (String, String, Value);

const TABLE: TableDefinition<Text, Text> = TableDefinition::new("values");

/// Transactions share the lock. Only a compaction needs the database to itself.
struct Redb(RwLock<Database>);

impl Redb {
    fn open(folder: &Path) -> Result<Self> {
        let store = Self(RwLock::new(Database::create(folder.join("data.redb"))?));
        // The first write transaction creates the table.
        store.write(|_| Ok(()))?;
        Ok(store)
    }

    fn read<T>(&self, action: impl FnOnce(&ReadOnlyTable<Text, Text>) -> Result<T>) -> Result<T> {
        let db = self.0.read().unwrap();
        let transaction = api::begin_read(&db)?;
        let table = transaction.open_table(TABLE)?;
        action(&table)
    }

    /// Commits with the default durability, which syncs before it returns.
    fn write<T>(&self, action: impl FnOnce(&mut Table<Text, Text>) -> Result<T>) -> Result<T> {
        let db = self.0.read().unwrap();
        let transaction = db.begin_write()?;
        let result = action(&mut transaction.open_table(TABLE)?)?;
        transaction.commit()?;
        Ok(result)
    }

    /// Returns the list that each read saw.
    fn transact(&self, steps: Vec<Step>) -> Result<Vec<Value>> {
        if steps.iter().all(|(kind, ..)| kind == "r") {
            return self.read(|table| steps.iter().map(|(_, key, _)| get(table, key)).collect());
        }
        self.write(|table| {
            let mut lists = Vec::new();
            for (kind, key, element) in steps {
                let list = get(table, &key)?;
                if kind == "r" {
                    lists.push(list);
                } else {
                    let mut elements = list.as_array().cloned().unwrap_or_default();
                    elements.push(element);
                    put(table, &key, &elements.into())?;
                }
            }
            Ok(lists)
        })
    }
}

impl Store for Redb {
    fn answer(&self, method: &Method, path: &str, body: Value) -> Result<Answer> {
        let result = match (method, path) {
            (Method::Post, "/txn") => self.transact(serde_json::from_value(body)?)?.into(),
            (Method::Post, "/compact") => api::compact(&mut self.0.write().unwrap())?.into(),
            (Method::Post, "/scan") => self.read(|table| scan(table, serde_json::from_value(body)?))?,
            (Method::Post, "/batch") => self.write(|table| batch(table, serde_json::from_value(body)?))?.into(),
            (Method::Get, key) => self.read(|table| get(table, key))?,
            (Method::Put, key) => self.write(|table| put(table, key, &body))?.into(),
            (Method::Post, key) => self.write(|table| cas(table, key, &body["from"], &body["to"]))?.into(),
            (Method::Delete, key) => self.write(|table| Ok(table.remove(key)?.is_some()))?.into(),
            _ => return Ok((405, Value::Null)),
        };
        Ok((200, result))
    }

    /// After an I/O error, redb must be closed and opened again. Each of these types can carry one.
    fn is_fatal(error: &(dyn Error + 'static)) -> bool {
        error.is::<StorageError>()
            || matches!(error.downcast_ref(), Some(TransactionError::Storage(_)))
            || matches!(error.downcast_ref(), Some(TableError::Storage(_)))
            || matches!(error.downcast_ref(), Some(CommitError::Storage(_)))
            || matches!(error.downcast_ref(), Some(CompactionError::Storage(_)))
    }
}

fn get(table: &impl ReadableTable<Text, Text>, key: &str) -> Result<Value> {
    match table.get(key)? {
        Some(text) => Ok(serde_json::from_str(text.value())?),
        None => Ok(Value::Null),
    }
}

fn put(table: &mut Table<Text, Text>, key: &str, value: &Value) -> Result<()> {
    table.insert(key, value.to_string().as_str())?;
    Ok(())
}

fn cas(table: &mut Table<Text, Text>, key: &str, from: &Value, to: &Value) -> Result<bool> {
    if get(table, key)? != *from {
        return Ok(false);
    }
    put(table, key, to)?;
    Ok(true)
}

fn scan(table: &impl ReadableTable<Text, Text>, (from, to, limit, backward): Scan) -> Result<Value> {
    let mut range = table.range(from.as_str()..to.as_str())?;
    std::iter::from_fn(|| if backward { range.next_back() } else { range.next() })
        .take(limit)
        .map(|pair| {
            let (key, text) = pair?;
            Ok(json!([key.value(), serde_json::from_str::<Value>(text.value())?]))
        })
        .collect()
}

fn batch(table: &mut Table<Text, Text>, changes: Changes) -> Result<()> {
    for (key, value) in changes {
        match value {
            Some(value) => put(table, &key, &value)?,
            None => drop(table.remove(key.as_str())?),
        }
    }
    Ok(())
}

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, address, folder] = arguments.as_slice() else {
        return Err("usage: server ADDRESS FOLDER".into());
    };
    // Dropping the store at the end closes the database.
    let store = Redb::open(Path::new(folder))?;
    http::serve(address, &store)
}
