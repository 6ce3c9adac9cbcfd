//! Reads requests and writes answers by the conventions of etcd's JSON gateway. As in protobuf, a
//! missing field has its type's default value.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value, json};

use super::http::Reply;
use super::lacking::lacks;

/// The gRPC status codes that the double uses.
#[derive(Clone, Copy)]
enum Code {
    InvalidArgument = 3,
    NotFound = 5,
    FailedPrecondition = 9,
    OutOfRange = 11,
    Unimplemented = 12,
}

/// An error answer from etcd.
pub struct Refusal {
    code: Code,
    message: String,
}

pub type Outcome<T = Value> = Result<T, Refusal>;

impl Refusal {
    fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
        }
    }

    pub fn invalid(message: &str) -> Self {
        Self::new(Code::InvalidArgument, message)
    }

    pub fn out_of_range(message: &str) -> Self {
        Self::new(
            Code::OutOfRange,
            format!("etcdserver: mvcc: required revision {message}"),
        )
    }

    pub fn lease_not_found() -> Self {
        Self::new(Code::NotFound, "etcdserver: requested lease not found")
    }

    pub fn lease_exists() -> Self {
        Self::new(Code::FailedPrecondition, "etcdserver: lease already exists")
    }

    pub fn lacking(call: &str) -> Self {
        Self::new(Code::Unimplemented, lacks(call))
    }

    pub fn reply(self) -> Reply {
        let Self { code, message } = self;
        let status = match code {
            Code::InvalidArgument | Code::OutOfRange => 400,
            Code::NotFound | Code::Unimplemented => 404,
            Code::FailedPrecondition => 412,
        };
        let body = json!({"error": message, "message": message, "code": code as u8});
        Reply::new(status, body)
    }
}

/// Parses a request, checks its base64 fields, and converts its field names to snake case.
pub fn parse(body: &[u8]) -> Outcome {
    let mut requests = serde_json::Deserializer::from_slice(body).into_iter();
    let request = requests.next().unwrap_or(Ok(json!({})));
    let request = request.map_err(|reason| Refusal::invalid(&reason.to_string()))?;
    match requests.next() {
        Some(_) => Err(Refusal::lacking("several requests in one body")),
        None => normalize(request),
    }
}

fn normalize(value: Value) -> Outcome {
    let fields = match value {
        Value::Object(fields) => fields,
        Value::Array(items) => return items.into_iter().map(normalize).collect(),
        other => return Ok(other),
    };
    let mut normalized = Map::new();
    for (name, value) in fields {
        let name = snake_case(name);
        let is_bytes = ["key", "value", "range_end"].contains(&name.as_str());
        if is_bytes
            && let Some(text) = value.as_str()
            && STANDARD.decode(text).is_err()
        {
            return Err(Refusal::invalid("illegal base64 data"));
        }
        normalized.insert(name, normalize(value)?);
    }
    Ok(normalized.into())
}

/// Turns `rangeEnd` into `range_end`, but leaves names such as `TTL` alone.
fn snake_case(name: String) -> String {
    if !name.starts_with(char::is_lowercase) {
        return name;
    }
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() {
            snake.push('_');
        }
        snake.push(letter.to_ascii_lowercase());
    }
    snake
}

/// Formats an answer as the gateway does: numbers are strings, and a field that is 0, false or
/// empty is left out.
pub fn render(value: Value) -> Value {
    let is_default = |value: &Value| {
        value.is_null()
            || *value == 0
            || *value == false
            || *value == ""
            || value.as_array().is_some_and(Vec::is_empty)
    };
    match value {
        Value::Number(number) => number.to_string().into(),
        Value::Array(items) => items.into_iter().map(render).collect(),
        Value::Object(fields) => {
            let fields = fields.into_iter().filter(|(_, value)| !is_default(value));
            fields.map(|(name, value)| (name, render(value))).collect()
        }
        other => other,
    }
}

pub fn encode(bytes: &[u8]) -> String {
    STANDARD.encode(bytes)
}

/// Decodes a base64 field.
pub fn bytes(field: &Value) -> Vec<u8> {
    STANDARD
        .decode(field.as_str().unwrap_or_default())
        .unwrap_or_default()
}

/// Reads an integer that is given as a number or as a string.
pub fn integer(field: &Value) -> i64 {
    field
        .as_i64()
        .or_else(|| field.as_str()?.parse().ok())
        .unwrap_or(0)
}

pub fn list(field: &Value) -> &[Value] {
    field.as_array().map_or(&[], Vec::as_slice)
}

/// Reads a protobuf enum with these `names`, given by name or by number. The first is the default.
pub fn variant(field: &Value, names: &[&'static str]) -> &'static str {
    let by_name = names.iter().find(|name| field == **name);
    by_name
        .or(names.get(integer(field) as usize))
        .unwrap_or(&names[0])
}
