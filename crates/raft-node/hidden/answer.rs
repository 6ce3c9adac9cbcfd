//! What a client gets back from a node.

use std::fmt::{self, Debug, Formatter};
use std::pin::Pin;

use serde_json::Value;

/// Stands in for the status of a request whose connection was refused.
pub(crate) const NOT_SENT: u16 = 0;
/// The name of products that a test creates only in passing, for example to find the leader.
/// [`names_in`] leaves them out.
pub(crate) const THROWAWAY: &str = "asked";

/// An HTTP status and JSON body. The status is [`NOT_SENT`] if the request was not sent, and 504 if
/// it got no answer.
#[derive(PartialEq)]
pub(crate) struct Answer(pub(crate) u16, pub(crate) Value);

impl Answer {
    pub(crate) fn status(&self) -> u16 {
        self.0
    }

    pub(crate) fn body(&self) -> &Value {
        &self.1
    }

    /// Whether the node could not serve the request, as happens without a majority.
    pub(crate) fn is_unavailable(&self) -> bool {
        matches!(self.status(), 503 | 504)
    }

    /// The product's price, if this is a successful read.
    pub(crate) fn price(&self) -> Option<f64> {
        match self.status() {
            200 => self.body()["price"].as_f64(),
            _ => None,
        }
    }
}

impl Debug for Answer {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self(NOT_SENT, _) => write!(f, "no connection"),
            Self(status, Value::Null) => write!(f, "{status}"),
            Self(status, body) => write!(f, "{status} with {body}"),
        }
    }
}

/// A future that resolves to the answer to a request.
pub(crate) type Asked = Pin<Box<dyn Future<Output = Answer> + Send>>;

/// Sends a request now, so that the test can go on and await the answer later.
pub(crate) fn in_background(request: Asked) -> Asked {
    let task = tokio::spawn(request);
    Box::pin(async { task.await.expect("a request does not panic") })
}

/// Sends all requests at once, and returns their answers in the same order.
pub(crate) async fn concurrently(requests: Vec<Asked>) -> Vec<Answer> {
    let pending: Vec<_> = requests.into_iter().map(in_background).collect();
    let mut answers = Vec::new();
    for answer in pending {
        answers.push(answer.await);
    }
    answers
}

/// Returns the names in a list of products, except for [`THROWAWAY`]. A refusal has none.
pub(crate) fn names_in(list: &Answer) -> Vec<String> {
    let products = list.body().as_array().into_iter().flatten();
    products
        .filter_map(|product| product["name"].as_str())
        .filter(|&name| name != THROWAWAY)
        .map(str::to_owned)
        .collect()
}

/// Returns the id of the product that a POST has created.
pub(crate) fn id_of(created: &Answer) -> String {
    created.body()["id"].as_str().unwrap_or_default().to_owned()
}
