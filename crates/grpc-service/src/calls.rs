//! The middleware around each handler, which applies interceptors, deadlines and the shutdown.

use std::future;
use std::sync::Arc;
use std::time::Duration;

use axum::Error;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use http_body::Frame;
use http_body_util::{BodyExt, StreamBody};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};
use tokio_stream::wrappers::ReceiverStream;
use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

use crate::MethodPath;
use crate::deadline::grpc_timeout;
use crate::interceptor::AnyInterceptor;

/// The services that bypass the interceptors and stay available during a shutdown. Load balancers
/// need them, and have no token.
const OPEN_SERVICES: [&str; 3] = [
    "/grpc.health.v1.Health/",
    "/grpc.reflection.v1.ServerReflection/",
    "/grpc.reflection.v1alpha.ServerReflection/",
];

/// What the calls of a server share.
pub(crate) struct Calls {
    pub(crate) interceptors: Vec<Box<dyn AnyInterceptor>>,
    pub(crate) request_timeout: Duration,
    /// Only moves forward: `Serving`, `Draining`, `Closed`.
    pub(crate) phase: watch::Sender<Phase>,
    /// Each call in flight holds a receiver, so `closed` completes when the last one has ended.
    pub(crate) in_flight: watch::Sender<()>,
}

/// The progress of a server's shutdown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Phase {
    Serving,
    /// New calls are refused, those in flight go on.
    Draining,
    /// Calls in flight are cut off.
    Closed,
}

/// When a request arrived. Its deadlines count from then.
#[derive(Clone, Copy)]
struct Arrival(Instant);

/// Stamps a request with its arrival time, just before tonic starts its own timer for the client's
/// deadline. That timer answers `Cancelled`, so ours must fire first. If ours counted from
/// `handle`, which runs a moment later, it could fall into the next millisecond.
pub(crate) fn note_arrival(mut request: Request<tonic::body::Body>) -> Request<tonic::body::Body> {
    request.extensions_mut().insert(Arrival(Instant::now()));
    request
}

/// Bytes that HTTP/2 has yet to send. Once it has, it drops them together with the receiver, which
/// lets the sender wait for that moment.
struct Unsent {
    bytes: Bytes,
    _receiver: watch::Receiver<()>,
}

impl Unsent {
    fn track(bytes: Bytes, unsent: &watch::Sender<()>) -> Bytes {
        let _receiver = unsent.subscribe();
        Bytes::from_owner(Self { bytes, _receiver })
    }
}

impl AsRef<[u8]> for Unsent {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// Takes a call through the interceptors to its handler, and its response back.
pub(crate) async fn handle(
    State(calls): State<Arc<Calls>>,
    request: Request,
    next: Next,
) -> Response {
    let mut call = Call::new(calls, &request);
    match call.respond(request, next).await {
        Ok(response) => call.follow(response),
        Err(status) => {
            call.status = status.code();
            status.into_http()
        }
    }
}

/// A call in flight. Dropping it tells the interceptors that it is over.
struct Call {
    calls: Arc<Calls>,
    method: String,
    started: Instant,
    /// The deadline that the client has set.
    deadline: Option<Instant>,
    /// How many interceptors have let the request pass.
    passed: usize,
    /// The final status. A call that is dropped before it has one was cancelled by its client.
    status: Code,
    phase: watch::Receiver<Phase>,
    /// `None` for calls that do not hold up a shutdown.
    in_flight: Option<watch::Receiver<()>>,
}

impl Drop for Call {
    fn drop(&mut self) {
        let duration = self.started.elapsed().as_millis();
        let duration = u64::try_from(duration).unwrap_or(u64::MAX);
        for interceptor in self.calls.interceptors[..self.passed].iter().rev() {
            interceptor.on_end(&self.method, self.status, duration);
        }
    }
}

impl Call {
    fn new(calls: Arc<Calls>, request: &Request) -> Self {
        let arrival = request.extensions().get::<Arrival>();
        let started = arrival.map_or_else(Instant::now, |arrival| arrival.0);
        Self {
            method: request.uri().path().to_string(),
            started,
            deadline: grpc_timeout(request.headers()).map(|timeout| started + timeout),
            passed: 0,
            status: Code::Cancelled,
            phase: calls.phase.subscribe(),
            in_flight: None,
            calls,
        }
    }

    /// Runs the call until its response begins.
    async fn respond(&mut self, request: Request, next: Next) -> Result<Response, Status> {
        let is_open = |service: &&str| self.method.starts_with(service);
        let is_intercepted = !OPEN_SERVICES.iter().any(is_open);
        let request = if is_intercepted {
            self.enter(request)?
        } else {
            request
        };

        let latest = self.started + self.calls.request_timeout;
        let deadline = self.deadline.map_or(latest, |own| own.min(latest));
        let mut response = tokio::select! {
            biased;
            response = next.run(request) => response,
            status = self.cut_off(Some(deadline)) => return Err(status),
        };
        if is_intercepted && !response.headers().contains_key(Status::GRPC_STATUS) {
            self.leave(&mut response)?;
        }
        Ok(response)
    }

    /// Takes a request through the interceptors.
    fn enter(&mut self, request: Request) -> Result<Request, Status> {
        let (mut parts, body) = request.into_parts();
        let metadata = MetadataMap::from_headers(parts.headers);
        let mut request = tonic::Request::from_parts(metadata, parts.extensions, ());
        let path = MethodPath(self.method.clone());
        request.extensions_mut().insert(path);
        for interceptor in &self.calls.interceptors {
            interceptor.on_request(&mut request)?;
            self.passed += 1;
        }
        let (metadata, extensions, ()) = request.into_parts();
        parts.headers = metadata.into_headers();
        parts.extensions = extensions;

        // Register before reading the phase, so that a shutdown cannot miss a call that it admits.
        self.in_flight = Some(self.calls.in_flight.subscribe());
        if *self.phase.borrow() != Phase::Serving {
            self.in_flight = None;
            return Err(Status::unavailable("the server is shutting down"));
        }
        Ok(Request::from_parts(parts, body))
    }

    /// Takes a successful response back through the interceptors.
    fn leave(&self, response: &mut Response) -> Result<(), Status> {
        let headers = std::mem::take(response.headers_mut());
        let extensions = std::mem::take(response.extensions_mut());
        let metadata = MetadataMap::from_headers(headers);
        let mut passing = tonic::Response::from_parts(metadata, (), extensions);
        for interceptor in self.calls.interceptors.iter().rev() {
            interceptor.on_response(&mut passing)?;
        }
        let (metadata, (), extensions) = passing.into_parts();
        *response.headers_mut() = metadata.into_headers();
        *response.extensions_mut() = extensions;
        Ok(())
    }

    /// Keeps this call alive until the response's last message.
    fn follow(mut self, response: Response) -> Response {
        if let Some(status) = Status::from_header_map(response.headers()) {
            // An error without messages.
            self.status = status.code();
            return response;
        }
        response.map(|body| {
            // HTTP/2 polls the body only while the client reads, so it takes a separate task to end
            // an unread stream.
            let (sender, frames) = mpsc::channel(1);
            tokio::spawn(self.forward(body, sender));
            Body::new(StreamBody::new(ReceiverStream::new(frames)))
        })
    }

    /// Copies the handler's `body` to `frames` until it ends, the client leaves, or the call is cut
    /// off.
    async fn forward(mut self, mut body: Body, frames: mpsc::Sender<Result<Frame<Bytes>, Error>>) {
        let forwarded = async {
            let unsent = watch::Sender::new(());
            let mut last = Code::Cancelled;
            while let Some(frame) = body.frame().await {
                if let Some(trailers) = frame.as_ref().ok().and_then(Frame::trailers_ref) {
                    let status = Status::from_header_map(trailers);
                    last = status.map_or(Code::Unknown, |status| status.code());
                    // HTTP/2 takes a whole message at once, but sends it only as fast as the client
                    // reads. The call stays in flight until then, or a shutdown would cut it off.
                    unsent.closed().await;
                }
                let frame = frame.map(|it| it.map_data(|bytes| Unsent::track(bytes, &unsent)));
                if frames.send(frame).await.is_err() {
                    return Code::Cancelled;
                }
            }
            last
        };

        let deadline = self.deadline;
        let status = tokio::select! {
            biased;
            last = forwarded => {
                self.status = last;
                return;
            }
            // The client has left.
            () = frames.closed() => return,
            status = self.cut_off(deadline) => status,
        };

        // End the call and its handler first, because the client may never read the trailers.
        self.status = status.code();
        drop((self, body));
        let trailers = status.into_http::<()>().into_parts().0.headers;
        let _ = frames.send(Ok(Frame::trailers(trailers))).await;
    }

    /// Waits for the deadline or the end of the server, whichever is first.
    async fn cut_off(&mut self, deadline: Option<Instant>) -> Status {
        let expired = async {
            match deadline {
                Some(deadline) => sleep_until(deadline).await,
                None => future::pending().await,
            }
        };
        tokio::select! {
            () = expired => Status::deadline_exceeded("the deadline has passed"),
            _ = self.phase.wait_for(|phase| *phase == Phase::Closed) => {
                Status::unavailable("the server has shut down")
            }
        }
    }
}
