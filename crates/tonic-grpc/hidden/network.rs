//! An in-memory network, with a gRPC server and client that work on raw bytes.

use std::convert::Infallible;
use std::future::pending;
use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hyper_util::rt::TokioIo;
use prost::bytes::{Buf, BufMut};
use tokio::io::{DuplexStream, copy_bidirectional, duplex};
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;
use tokio::task::{AbortHandle, JoinHandle};
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::body::Body;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::{BoxFuture, http};
use tonic::transport::{Channel, Endpoint, Uri};
use tower::service_fn;

use crate::{Server, Status, UserService, UserServiceClient};

/// How many bytes a connection holds until they are read.
const BUFFER_SIZE: usize = 64 * 1024;

type AnswerBytes = BoxFuture<tonic::Response<Vec<u8>>, tonic::Status>;

/// Where clients find their server. One server at a time listens.
#[derive(Clone, Default)]
pub(crate) struct Network(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    listener: Option<UnboundedSender<io::Result<DuplexStream>>>,
    /// For each connection, the task that relays its bytes. Aborting it breaks the connection.
    connections: Vec<AbortHandle>,
}

/// A server that was started by [`Network::serve`].
pub(crate) struct Running {
    stop: oneshot::Sender<()>,
    pub(crate) served: JoinHandle<Result<(), Status>>,
}

impl Running {
    /// Tells the server to shut down. The task ends when `serve_with_incoming_shutdown` returns.
    pub(crate) fn stop(self) -> JoinHandle<Result<(), Status>> {
        self.stop.send(()).ok();
        self.served
    }
}

impl Network {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the stream of future connections, and ends the previous listener's stream.
    pub(crate) fn listen(&self) -> UnboundedReceiverStream<io::Result<DuplexStream>> {
        let (listener, incoming) = unbounded_channel();
        self.state().listener = Some(listener);
        UnboundedReceiverStream::new(incoming)
    }

    /// Starts the submission's server with `service`.
    pub(crate) fn serve(&self, service: impl UserService) -> Running {
        let (stop, stopped) = oneshot::channel();
        let signal = async {
            // Dropping `Running` must not stop the server.
            if stopped.await.is_err() {
                pending::<()>().await;
            }
        };
        let server = Server::builder().add_service(service);
        let served = server.serve_with_incoming_shutdown(self.listen(), signal);
        Running {
            stop,
            served: tokio::spawn(served),
        }
    }

    /// Starts a raw server, which calls `answer` with each request's path and encoded message.
    pub(crate) fn serve_bytes<A>(
        &self,
        answer: impl Fn(String, tonic::Request<Vec<u8>>) -> A + Send + Sync + 'static,
    ) where
        A: Future<Output = Result<tonic::Response<Vec<u8>>, tonic::Status>> + Send + 'static,
    {
        let answer = move |path, message| -> AnswerBytes { Box::pin(answer(path, message)) };
        self.serve_boxed(Arc::new(answer));
    }

    /// The part of `serve_bytes` that is not generic. Each type of server takes seconds to compile.
    fn serve_boxed(
        &self,
        answer: Arc<dyn Fn(String, tonic::Request<Vec<u8>>) -> AnswerBytes + Send + Sync>,
    ) {
        let service = service_fn(move |request: http::Request<Body>| {
            let path = request.uri().path().to_owned();
            let answer = answer.clone();
            async move {
                let method = service_fn(move |message| answer(path.clone(), message));
                let mut server = tonic::server::Grpc::new(RawCodec);
                Ok::<_, Infallible>(server.unary(method, request).await)
            }
        });
        let server = tonic::transport::Server::builder();
        tokio::spawn(server.serve_with_incoming(service, self.listen()));
    }

    /// Creates the submission's client on this network.
    pub(crate) fn client(&self) -> UserServiceClient {
        UserServiceClient::with_channel(self.channel())
    }

    /// A channel that connects when it is used.
    pub(crate) fn channel(&self) -> Channel {
        let network = self.clone();
        let connector = service_fn(move |_: Uri| {
            let stream = network.connect();
            async { stream.map(TokioIo::new) }
        });
        Endpoint::from_static("http://users.test").connect_with_connector_lazy(connector)
    }

    fn connect(&self) -> io::Result<DuplexStream> {
        let refused = || io::Error::from(io::ErrorKind::ConnectionRefused);
        let mut state = self.state();
        let listener = state.listener.as_ref().ok_or_else(refused)?;
        let (client, mut near) = duplex(BUFFER_SIZE);
        let (mut far, server) = duplex(BUFFER_SIZE);
        listener.send(Ok(server)).map_err(|_| refused())?;
        let relay = tokio::spawn(async move { copy_bidirectional(&mut near, &mut far).await });
        state.connections.push(relay.abort_handle());
        Ok(client)
    }

    /// Ends all connections, and refuses new ones until a server listens again.
    pub(crate) fn crash(&self) {
        let mut state = self.state();
        state.listener = None;
        for relay in state.connections.drain(..) {
            relay.abort();
        }
    }
}

/// A TCP address of this machine that was free a moment ago.
pub(crate) fn free_address() -> String {
    let free = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).and_then(|free| free.local_addr());
    free.expect("a free port").to_string()
}

/// A channel whose server neither accepts nor refuses the connection.
pub(crate) fn silent_channel() -> Channel {
    let connector = service_fn(|_: Uri| pending::<io::Result<TokioIo<DuplexStream>>>());
    Endpoint::from_static("http://silent.test").connect_with_connector_lazy(connector)
}

/// Calls `method` of the service `users.Users` with a message in bytes.
pub(crate) async fn call_with_bytes(
    channel: Channel,
    method: &str,
    request: tonic::Request<Vec<u8>>,
) -> Result<tonic::Response<Vec<u8>>, tonic::Status> {
    let path = format!("/users.Users/{method}");
    let path = path.parse().expect("a path");
    let mut client = tonic::client::Grpc::new(channel);
    client.ready().await.expect("the test's channel is ready");
    client.unary(request, path, RawCodec).await
}

/// Encodes a protobuf string or message field. `number` must be below 16 and `content` shorter than
/// 128 bytes, so that the tag and the length each take one byte.
pub(crate) fn field(number: u8, content: impl AsRef<[u8]>) -> Vec<u8> {
    const LENGTH_DELIMITED: u8 = 2;

    let content = content.as_ref();
    let length = u8::try_from(content.len()).expect("a short field");
    [&[number << 3 | LENGTH_DELIMITED, length], content].concat()
}

/// A codec that leaves messages encoded.
#[derive(Clone, Copy)]
struct RawCodec;

impl Codec for RawCodec {
    type Encode = Vec<u8>;
    type Decode = Vec<u8>;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for RawCodec {
    type Item = Vec<u8>;
    type Error = tonic::Status;

    fn encode(&mut self, message: Vec<u8>, to: &mut EncodeBuf<'_>) -> Result<(), tonic::Status> {
        to.put_slice(&message);
        Ok(())
    }
}

impl Decoder for RawCodec {
    type Item = Vec<u8>;
    type Error = tonic::Status;

    fn decode(&mut self, from: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, tonic::Status> {
        Ok(Some(from.copy_to_bytes(from.remaining()).to_vec()))
    }
}
