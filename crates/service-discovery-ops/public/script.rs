//! A transport that gives prepared answers, and remembers the requests.

use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use serde_json::Value;

use crate::{HttpRequest, HttpResponse, Transport};

/// The end of a path, and the status and body of one answer to it.
pub type Answer = (&'static str, u16, &'static str);

/// In place of a status: the server takes the request, and never answers.
pub const HANGS: u16 = 0;

/// Each answer is given once. Without an answer, the connection is refused.
pub struct Script {
    answers: Mutex<Vec<Answer>>,
    requests: Mutex<Vec<HttpRequest>>,
}

impl Script {
    pub fn new(answers: &[Answer]) -> Arc<Self> {
        let (answers, requests) = (Mutex::new(answers.to_vec()), Mutex::default());
        Arc::new(Self { answers, requests })
    }

    /// The requests whose path ends with `path`.
    pub fn requests(&self, path: &str) -> Vec<HttpRequest> {
        let requests = self.requests.lock().unwrap().clone().into_iter();
        requests
            .filter(|request| request.path.ends_with(path))
            .collect()
    }

    /// A field such as `/create_request/key` in the body of each of these requests, without quotes.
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
            .position(|(path, ..)| request.path.ends_with(path));
        let answer = position.map(|position| answers.remove(position));
        self.requests.lock().unwrap().push(request);
        async move {
            tokio::time::sleep(Duration::from_millis(1)).await;
            let (_, status, body) = answer.ok_or(ErrorKind::ConnectionRefused)?;
            if status == HANGS {
                return std::future::pending().await;
            }
            let headers = vec![("X-Consul-Index".to_owned(), "17".to_owned())];
            Ok(HttpResponse::new(
                status,
                headers,
                stream::iter([Ok(body.into())]).boxed(),
            ))
        }
        .boxed()
    }
}
