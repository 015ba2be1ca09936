//! Serves HTTP with one thread for each request. Bodies and answers are JSON.

use std::error::Error;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use serde_json::Value;
use signal_hook::consts::SIGTERM;
use tiny_http::{Method, Request, Response, Server};

pub type Result<T> = std::result::Result<T, Box<dyn Error + Send + Sync>>;

/// The answer to a request, which is a status and a body.
pub type Answer = (u16, Value);

/// The body of a scan: its first key, the key after its last, the most pairs to return, and whether to go backward.
pub type Scan = (String, String, usize, bool);

/// The body of a batch: keys and their new values. A key without a value is deleted.
pub type Changes = Vec<(String, Option<Value>)>;

pub trait Store: Sync {
    /// The path of a request for /kv/KEY is just the key.
    fn answer(&self, method: &Method, path: &str, body: Value) -> Result<Answer>;

    /// Returns whether the library must be opened again after this error.
    fn is_fatal(error: &(dyn Error + 'static)) -> bool;
}

/// Serves until SIGTERM or a fatal error, and then waits for the requests in progress.
pub fn serve<S: Store>(address: &str, store: &S) -> Result<()> {
    let terminated = Arc::new(AtomicBool::new(false));
    let broken = AtomicBool::new(false);
    signal_hook::flag::register(SIGTERM, Arc::clone(&terminated))?;
    let server = Server::http(address)?;
    println!("serving on {address}");

    thread::scope(|scope| {
        while !terminated.load(Ordering::Relaxed) {
            if broken.load(Ordering::Relaxed) {
                return Err("the store must be opened again after an error".into());
            }
            if let Some(request) = server.recv_timeout(Duration::from_millis(50))? {
                scope.spawn(|| handle(request, store, &broken));
            }
        }
        Ok(())
    })
}

fn handle<S: Store>(mut request: Request, store: &S, broken: &AtomicBool) {
    let result = read_body(&mut request)
        .and_then(|body| store.answer(request.method(), request.url().trim_start_matches("/kv/"), body));
    let (status, body) = result.unwrap_or_else(|error| {
        eprintln!("{} {}: {error}", request.method(), request.url());
        if S::is_fatal(error.as_ref()) {
            broken.store(true, Ordering::Relaxed);
        }
        (500, error.to_string().into())
    });
    let response = Response::from_string(body.to_string()).with_status_code(status);
    if let Err(error) = request.respond(response) {
        eprintln!("the answer was not delivered: {error}");
    }
}

fn read_body(request: &mut Request) -> Result<Value> {
    match request.method() {
        Method::Get | Method::Delete => Ok(Value::Null),
        _ => Ok(serde_json::from_reader(request.as_reader())?),
    }
}
