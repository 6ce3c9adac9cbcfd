//! [`Peers`] backed by real sockets.

use std::time::Duration;

use bytes::Bytes;
use http::{Request, Response, Uri};
use http_body_util::{BodyExt, Full};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::{TokioExecutor, TokioTimer};

use crate::{PeerError, Peers, Reply};

/// How long a node may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Calls other nodes over TCP, with a pool of connections.
#[derive(Debug, Clone)]
pub struct HttpPeers {
    client: Client<HttpConnector, Full<Bytes>>,
}

impl HttpPeers {
    /// Creates a client, whose calls need a Tokio runtime.
    #[must_use]
    pub fn new() -> Self {
        let mut connector = HttpConnector::new();
        connector.set_connect_timeout(Some(CONNECT_TIMEOUT));
        connector.set_nodelay(true);
        let client = Client::builder(TokioExecutor::new())
            .pool_timer(TokioTimer::new())
            .build(connector);
        Self { client }
    }
}

impl Default for HttpPeers {
    fn default() -> Self {
        Self::new()
    }
}

impl Peers for HttpPeers {
    fn call(&self, to: &str, request: Request<Bytes>) -> Reply {
        let client = self.client.clone();
        let to = to.to_owned();
        Box::pin(async move {
            let request = addressed(&to, request)?;
            let unknown = |why: String| PeerError::Unknown {
                to: to.clone(),
                why,
            };
            let answer = client.request(request).await.map_err(|error| {
                let why = reason(&error);
                if error.is_connect() {
                    let to = to.clone();
                    PeerError::NotSent { to, why }
                } else {
                    unknown(why)
                }
            })?;
            let (head, body) = answer.into_parts();
            let body = body
                .collect()
                .await
                .map_err(|error| unknown(reason(&error)))?;
            Ok(Response::from_parts(head, body.to_bytes()))
        })
    }
}

fn addressed(to: &str, request: Request<Bytes>) -> Result<Request<Full<Bytes>>, PeerError> {
    let (mut head, body) = request.into_parts();
    let path = head.uri.path_and_query().map_or("/", |path| path.as_str());
    head.uri = Uri::builder()
        .scheme("http")
        .authority(to)
        .path_and_query(path)
        .build()
        .map_err(|error| PeerError::NotSent {
            to: to.to_owned(),
            why: error.to_string(),
        })?;
    Ok(Request::from_parts(head, Full::new(body)))
}

/// Describes the root cause of an error, because hyper's outer errors only say "client error".
fn reason(error: &dyn std::error::Error) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}
