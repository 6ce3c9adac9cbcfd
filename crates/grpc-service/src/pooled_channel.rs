//! What generated clients use in place of a `Channel`.

use std::error::Error;
use std::iter::successors;
use std::sync::Arc;
use std::task::{Context, Poll};

use futures_util::future::BoxFuture;
use tonic::body::Body;
use tonic::transport::{self, Channel};
use tower::{Service, ServiceExt};

/// The answer to a call; the error is that of a connection.
// given
pub(crate) type Answer = Result<http::Response<Body>, transport::Error>;

/// Whether one stream was reset on a connection that lives on, as when a handler panics. The call
/// may have had its effect. A stream that the server refused before it began (`REFUSED_STREAM`)
/// does not count: it is `Unavailable`.
// given
pub(crate) fn is_reset(error: &(dyn Error + 'static)) -> bool {
    // tonic does not export the error type of its HTTP/2 library, so this reads the text.
    successors(Some(error), |&error| error.source())
        .map(|error| error.to_string())
        .any(|text| text.starts_with("stream error") && !text.contains("refused stream"))
}

/// A connection for one call, to the server whose turn it is. Generated clients take it as they
/// take a `Channel`.
// given
pub struct PooledChannel {
    pub(crate) connection: Channel,
    pub(crate) endpoint: String,
    /// Sees the start of each answer, not how a stream ends. It is dropped when neither this
    /// channel nor an answer is left.
    pub(crate) observer: Arc<dyn Fn(&Answer) + Send + Sync>,
}

// given
impl PooledChannel {
    /// Returns the server's URI, as it appears in the settings.
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }
}

// given
impl Service<http::Request<Body>> for PooledChannel {
    type Response = http::Response<Body>;
    type Error = transport::Error;
    type Future = BoxFuture<'static, Answer>;

    fn poll_ready(&mut self, _context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        // `call` waits for the connection: generated clients would turn an error here into
        // `Unknown`.
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let observer = Arc::clone(&self.observer);
        let answer = self.connection.clone().oneshot(request);
        Box::pin(async move {
            let answer = answer.await;
            observer(&answer);
            answer
        })
    }
}
