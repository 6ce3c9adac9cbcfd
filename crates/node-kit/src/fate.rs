//! What a test can do to one message on a [`Network`](crate::Network).

use std::pin::Pin;

/// A request or a response that is about to be sent.
#[derive(Debug, Clone, Copy)]
pub struct Message<'a> {
    /// The sender's address.
    pub from: &'a str,
    /// The receiver's address.
    pub to: &'a str,
    /// The path of the request, without its query.
    pub path: &'a str,
    /// Whether this is the response to that request.
    pub is_response: bool,
}

/// A message continues on its way when this future is ready.
pub type Release = Pin<Box<dyn Future<Output = ()> + Send>>;

/// What happens to a message.
pub enum Fate {
    /// The message is delivered as usual.
    Deliver,
    /// The message never arrives.
    Lose,
    /// The message waits for its release. A request then arrives even if its caller has given up or
    /// was killed.
    Hold(Release),
    /// A request is delivered again after the release, and the second response is dropped. A
    /// response arrives only once, since it ends its call.
    Repeat(Release),
}
