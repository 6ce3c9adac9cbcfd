//! A transport that gives prepared answers, and remembers the requests.

use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use serde_json::Value;

use crate::{HttpRequest, HttpResponse, Transport};

/// A prepared answer to one request whose path ends with `path`.
#[derive(Clone, Copy)]
pub struct Answer {
    path: &'static str,
    reply: Reply,
}

#[derive(Clone, Copy)]
enum Reply {
    Http { status: u16, body: &'static str },
    Hang,
}

impl Answer {
    pub const fn new(path: &'static str, status: u16, body: &'static str) -> Self {
        let reply = Reply::Http { status, body };
        Self { path, reply }
    }

    pub const fn ok(path: &'static str, body: &'static str) -> Self {
        Self::new(path, 200, body)
    }

    /// The server accepts the request, but never answers.
    pub const fn hang(path: &'static str) -> Self {
        let reply = Reply::Hang;
        Self { path, reply }
    }
}

/// The `X-Consul-Index` of every answer.
pub const CONSUL_INDEX: &str = "17";

/// A transport that gives each request the first unused answer for its path. If there is none, it
/// refuses the connection.
pub struct Script {
    answers: Mutex<Vec<Answer>>,
    requests: Mutex<Vec<HttpRequest>>,
}

impl Script {
    pub fn new(answers: &[Answer]) -> Arc<Self> {
        Arc::new(Self {
            answers: Mutex::new(answers.to_vec()),
            requests: Mutex::default(),
        })
    }

    /// Returns the requests whose path ends with `path`.
    pub fn requests(&self, path: &str) -> Vec<HttpRequest> {
        let requests = self.requests.lock().unwrap().clone().into_iter();
        requests
            .filter(|request| request.path.ends_with(path))
            .collect()
    }

    /// Returns one field of each request for `path`, without quotes, or `null` if it is missing.
    /// `field` is a JSON pointer such as `/create_request/key`.
    pub fn fields(&self, path: &str, field: &str) -> Vec<String> {
        let text = |request: HttpRequest| {
            let body: Value = serde_json::from_slice(&request.body)
                .expect("the body of the request should be JSON");
            body.pointer(field)
                .unwrap_or(&Value::Null)
                .to_string()
                .replace('"', "")
        };
        self.requests(path).into_iter().map(text).collect()
    }
}

impl Transport for Script {
    fn send(&self, request: HttpRequest) -> BoxFuture<'static, io::Result<HttpResponse>> {
        let mut answers = self.answers.lock().unwrap();
        let position = answers
            .iter()
            .position(|answer| request.path.ends_with(answer.path));
        let answer = position.map(|position| answers.remove(position));
        self.requests.lock().unwrap().push(request);

        async move {
            tokio::time::sleep(Duration::from_millis(1)).await;
            let answer = answer.ok_or(ErrorKind::ConnectionRefused)?;
            let Reply::Http { status, body } = answer.reply else {
                return std::future::pending().await;
            };
            let headers = vec![("X-Consul-Index".to_owned(), CONSUL_INDEX.to_owned())];
            Ok(HttpResponse::new(
                status,
                headers,
                stream::iter([Ok(body.into())]).boxed(),
            ))
        }
        .boxed()
    }
}
