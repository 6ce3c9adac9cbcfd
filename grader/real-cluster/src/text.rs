//! Turns values into lines of RON, for the network, the files and the command line. Unlike JSON,
//! RON allows any type as the key of a map, and looks much like Rust.

use anyhow::{Context, Result};
use serde::Serialize;
use serde::de::DeserializeOwned;
use testbed::sim::Service;

/// Returns the value as one line, without a line break at its end.
pub fn encode<T: Serialize>(value: &T) -> Result<String> {
    let text = ron::to_string(value)
        .with_context(|| format!("cannot serialize a `{}`", std::any::type_name::<T>()))?;
    // RON escapes a line break in a string, but not in a `char`.
    Ok(text.replace('\n', "\\n"))
}

pub fn decode<T: DeserializeOwned>(line: &[u8]) -> Result<T, ron::Error> {
    ron::de::from_bytes(line).map_err(|error| error.code)
}

/// A service whose values can leave its process.
pub trait Portable:
    Service<Message: Value, Request: Value, Response: Value, Record: Value>
{
}

impl<S> Portable for S where
    S: Service<Message: Value, Request: Value, Response: Value, Record: Value>
{
}

pub trait Value: Serialize + DeserializeOwned {}

impl<T: Serialize + DeserializeOwned> Value for T {}
