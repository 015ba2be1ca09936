//! A faultline client. Replace the requests with those of your system, or with calls of your driver.
//!
//! Keys are strings and values are integers. Return every error: faultline needs to see them.

use faultline::{Exports, Node, Result, Step};

fn main() {
    Exports::new()
        .connect(Client::connect)
        .operation("read", Client::read)
        .operation("write", Client::write)
        .operation("scan", Client::scan) // remove it if the keys have no order
        .operation("batch", Client::batch) // remove it if there are no atomic batches
        // .operation("setup", Client::setup) // creates tables, once before the load
        // .operation("cas", Client::cas) // cas(key, from, to) returns whether the value was `from` and is now `to`
        // .setting("nodes", ["db"]) // the services that clients connect to, if faultline guesses wrong
        // .setting("promise", "monotonic-reads") // if reads may lag behind
        .serve();
}

/// One client's connection. Dropping it closes it.
struct Client {
    url: String,
    agent: ureq::Agent,
}

impl Client {
    /// `node.env` has the variables of the node's service, including its passwords.
    fn connect(node: Node) -> Result<Self> {
        let config = ureq::Agent::config_builder().proxy(None).build();
        Ok(Self {
            url: format!("http://{}:{}/kv", node.host, node.port),
            agent: config.into(),
        })
    }

    /// Returns the stored value, if there is one.
    fn read(&mut self, key: String) -> Result<Option<i32>> {
        match self.agent.get(format!("{}/{key}", self.url)).call() {
            Ok(mut response) => Ok(Some(response.body_mut().read_to_string()?.trim().parse()?)),
            Err(ureq::Error::StatusCode(404)) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Returns once the system has acknowledged the write.
    fn write(&mut self, key: String, value: i32) -> Result<()> {
        let request = self.agent.put(format!("{}/{key}", self.url));
        request.send(value.to_string())?.body_mut().read_to_vec()?;
        Ok(())
    }

    /// Returns up to `limit` keys and their values, from `from` to before `to`. If `backward`, the last is first.
    fn scan(
        &mut self,
        from: String,
        to: String,
        limit: usize,
        backward: bool,
    ) -> Result<Vec<(String, i32)>> {
        let query = format!("from={from}&to={to}&limit={limit}&backward={backward}");
        let mut response = self.agent.get(format!("{}/?{query}", self.url)).call()?;
        let mut pairs = Vec::new();
        for line in response.body_mut().read_to_string()?.lines() {
            let (key, value) = line.split_once(' ').ok_or("a line has no value")?;
            pairs.push((key.to_owned(), value.parse()?));
        }
        Ok(pairs)
    }

    /// Applies all steps or none. Each is a write, unless the client also exports `delete_key`.
    fn batch(&mut self, steps: Vec<Step>) -> Result<()> {
        let line = |step: &Step| format!("{} {}\n", step.key, step.value);
        let lines: String = steps.iter().map(line).collect();
        let request = self.agent.post(format!("{}/", self.url));
        request.send(lines)?.body_mut().read_to_vec()?;
        Ok(())
    }
}
