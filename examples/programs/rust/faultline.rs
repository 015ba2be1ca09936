//! Serves a client's functions to faultline over the standard streams. There is no need to edit this file.

use std::collections::HashMap;
use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, Mutex};
use std::{error, fmt, io, process, thread};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Any error but [`Failed`] leaves the outcome of an operation unknown.
pub type Result<T> = std::result::Result<T, Box<dyn error::Error + Send + Sync>>;

/// The error of an operation that certainly had no effect, as in `Err(Failed("not-leader").into())`.
#[derive(Debug)]
pub struct Failed(pub &'static str);

impl fmt::Display for Failed {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.0)
    }
}

impl error::Error for Failed {}

/// Adds the results of a transaction's first steps to the error that has ended it, which may be a [`Failed`].
#[derive(Debug)]
pub struct Partial(pub Box<dyn error::Error + Send + Sync>, pub Value);

impl fmt::Display for Partial {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

impl error::Error for Partial {}

/// The address of a node.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Endpoint {
    pub host: String,
    pub port: u16,
}

/// A node of the system under test.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Node {
    pub name: String,
    pub service: String,
    pub tier: Option<String>,
    pub host: String,
    pub port: u16,
    pub env: HashMap<String, String>,
    pub argv: Vec<String>,
    pub seeds: Vec<Endpoint>,
    pub options: HashMap<String, Value>,
}

/// One step of a batch. `f` is `write`, or `deleteKey`, which has no value.
#[derive(Clone, Debug, Deserialize)]
pub struct Step<V = i32> {
    pub f: String,
    pub key: String,
    #[serde(default)]
    pub value: V,
}

/// A function that takes a connection and up to four arguments.
pub trait Operation<C, Args>: Send + Sync + 'static {
    /// The number of arguments.
    const COUNT: usize;
    /// Converts the arguments from JSON, and the result to JSON.
    fn call(&self, connection: &mut C, args: Vec<Value>) -> Result<Value>;
}

/// A function that needs no connection, and takes up to four arguments.
pub trait Hook<Args>: Send + Sync + 'static {
    /// The number of arguments.
    const COUNT: usize;
    /// Converts the arguments from JSON, and the result to JSON.
    fn call(&self, args: Vec<Value>) -> Result<Value>;
}

macro_rules! functions_of {
    ($count:literal $(, $arg:ident $index:literal)*) => {
        impl<F, C, R: Serialize, $($arg: DeserializeOwned),*> Operation<C, ($($arg,)*)> for F
        where
            F: Fn(&mut C, $($arg),*) -> Result<R> + Send + Sync + 'static,
        {
            const COUNT: usize = $count;
            fn call(&self, connection: &mut C, _args: Vec<Value>) -> Result<Value> {
                Ok(serde_json::to_value(self(connection, $(argument::<$arg>(&_args, $index)?),*)?)?)
            }
        }

        impl<F, R: Serialize, $($arg: DeserializeOwned),*> Hook<($($arg,)*)> for F
        where
            F: Fn($($arg),*) -> Result<R> + Send + Sync + 'static,
        {
            const COUNT: usize = $count;
            fn call(&self, _args: Vec<Value>) -> Result<Value> {
                Ok(serde_json::to_value(self($(argument::<$arg>(&_args, $index)?),*)?)?)
            }
        }
    };
}

functions_of!(0);
functions_of!(1, A0 0);
functions_of!(2, A0 0, A1 1);
functions_of!(3, A0 0, A1 1, A2 2);
functions_of!(4, A0 0, A1 1, A2 2, A3 3);

fn argument<T: DeserializeOwned>(args: &[Value], index: usize) -> Result<T> {
    let given = args.get(index).unwrap_or(&Value::Null);
    T::deserialize(given).map_err(|error| format!("a parameter has the wrong type: {error}").into())
}

fn answer_after(call: u64, error: &(dyn error::Error + 'static)) -> Value {
    if let Some(Partial(cause, results)) = error.downcast_ref() {
        let mut answer = answer_after(call, cause.as_ref());
        answer["partial"] = results.clone();
        return answer;
    }
    match error.downcast_ref() {
        Some(Failed(code)) => json!({ "answer": call, "failed": code }),
        None => json!({ "answer": call, "error": error.to_string() }),
    }
}

type Connect<C> = Box<dyn Fn(Node) -> Result<C> + Send + Sync>;
type Function<C> = Box<dyn Fn(Option<&mut C>, Vec<Value>) -> Result<Value> + Send + Sync>;

#[derive(Deserialize)]
struct Request {
    call: u64,
    f: String,
    #[serde(default)]
    args: Vec<Value>,
    connection: Option<u64>,
}

/// The functions and settings of a client whose connections have the type `C`.
/// The name of an export in a group has a dot, as in `append.read`.
pub struct Exports<C> {
    connect: Option<Connect<C>>,
    functions: HashMap<String, Function<C>>,
    counts: HashMap<String, usize>,
    settings: HashMap<String, Value>,
    connections: Mutex<HashMap<u64, Arc<Mutex<C>>>>,
}

impl<C: Send + 'static> Default for Exports<C> {
    fn default() -> Self {
        Self::new()
    }
}

impl<C: Send + 'static> Exports<C> {
    /// Begins without exports.
    pub fn new() -> Self {
        Self {
            connect: None,
            functions: HashMap::new(),
            counts: HashMap::new(),
            settings: HashMap::new(),
            connections: Mutex::default(),
        }
    }

    /// Exports the function that opens one client's connection.
    pub fn connect(mut self, connect: impl Fn(Node) -> Result<C> + Send + Sync + 'static) -> Self {
        self.connect = Some(Box::new(connect));
        self.counts.insert("connect".into(), 1);
        self
    }

    /// Exports a function that takes a connection, such as `read` or `setup`.
    pub fn operation<Args, F: Operation<C, Args>>(self, name: &str, operation: F) -> Self {
        let function: Function<C> = Box::new(move |connection, args| {
            operation.call(connection.ok_or("this export gets no connection")?, args)
        });
        self.function(name, F::COUNT + 1, function)
    }

    /// Exports a function that takes no connection, such as `status` or `ready`.
    pub fn hook<Args, F: Hook<Args>>(self, name: &str, hook: F) -> Self {
        self.function(name, F::COUNT, Box::new(move |_, args| hook.call(args)))
    }

    /// Exports a setting.
    pub fn setting(mut self, name: &str, value: impl Serialize) -> Self {
        self.settings.insert(name.into(), json!(value));
        self
    }

    /// Answers calls until faultline is done.
    pub fn serve(self) -> ! {
        let exports = Arc::new(self);
        let lines = io::stdin().lines().map_while(|line| line.ok());
        // The other lines ask to cancel a call, which a thread cannot do.
        for request in lines.filter_map(|line| serde_json::from_str::<Request>(&line).ok()) {
            let exports = Arc::clone(&exports);
            thread::spawn(move || {
                let answer = exports.answer(request);
                println!("\n{answer}");
            });
        }
        process::exit(0)
    }

    fn function(mut self, name: &str, count: usize, function: Function<C>) -> Self {
        self.functions.insert(name.into(), function);
        self.counts.insert(name.into(), count);
        self
    }

    fn answer(&self, request: Request) -> Value {
        let call = request.call;
        match panic::catch_unwind(AssertUnwindSafe(|| self.perform(request))) {
            Ok(Ok(value)) => json!({ "answer": call, "value": value }),
            Ok(Err(error)) => answer_after(call, error.as_ref()),
            Err(panic) => {
                let text = panic.downcast_ref::<String>().map(String::as_str);
                let text = text.or(panic.downcast_ref::<&str>().copied());
                json!({ "answer": call, "error": format!("panic: {}", text.unwrap_or("no message")) })
            }
        }
    }

    fn perform(&self, request: Request) -> Result<Value> {
        match (request.f.as_str(), request.connection) {
            ("hello", _) => Ok(json!({ "functions": self.counts, "settings": self.settings })),
            (name, None) => self.functions[name](None, request.args),
            ("connect", Some(number)) => {
                let connect = self.connect.as_ref().ok_or("connect is not exported")?;
                let connection = Arc::new(Mutex::new(connect(argument(&request.args, 0)?)?));
                self.connections.lock().unwrap().insert(number, connection);
                Ok(Value::Null)
            }
            ("close", Some(number)) => {
                let connection = self.connections.lock().unwrap().remove(&number);
                // Dropping it may take long, so the lock is released first.
                drop(connection);
                Ok(Value::Null)
            }
            (name, Some(number)) => {
                let connection = self.connections.lock().unwrap().get(&number).cloned();
                let connection = connection.ok_or("the connection is closed")?;
                let mut connection = connection.lock().map_err(|_| "an earlier call panicked")?;
                self.functions[name](Some(&mut connection), request.args)
            }
        }
    }
}
