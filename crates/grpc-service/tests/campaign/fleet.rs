//! Servers that restart, the connections to them, and a log of what the servers have seen.

use std::collections::BTreeMap;
use std::future::pending;
use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use grpc_service::{
    GrpcServerBuilder, GrpcServerConfig, Interceptor, MetricsCollector, MetricsInterceptor,
    TaskStore,
};
use hyper_util::rt::TokioIo;
use testbed::campaign::{Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, ReadHalf, WriteHalf, duplex, split};
use tokio::sync::{Notify, mpsc};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Response, Status};

/// The code with which the last interceptor refuses a call. No retry policy lists it.
pub const REFUSED: Code = Code::PermissionDenied;
/// How many bytes a server may send ahead of the client. A socket's buffer holds more.
pub const WINDOW: u32 = 16 << 10;
const SOCKET_BUFFER: usize = 1 << 20;
/// The second that a server gives its clients to close their connections, with some slack.
const MAX_CLOSING_TIME: Duration = ms(1_010);

type Listener = mpsc::UnboundedSender<io::Result<DuplexStream>>;

pub struct Fleet {
    pub faults: Injector,
    pub request_timeout: Duration,
    max_connections: usize,
    pub hosts: Vec<Host>,
    pub log: Mutex<Log>,
}

#[derive(Default)]
pub struct Host {
    /// The running server's listener, and the tasks that connect it to its sockets.
    process: Mutex<Option<(Listener, JoinSet<()>)>>,
    crash: Notify,
}

#[derive(Default)]
pub struct Log {
    /// The stores of all servers that have ever run.
    pub stores: Vec<TaskStore>,
    /// The attempts that a server let pass before it was told to stop, and when that server's drain
    /// has to end.
    pub admitted: BTreeMap<String, Option<Instant>>,
    pub refused: Vec<String>,
    pub active: i64,
    /// The calls that have been active, and have no record yet.
    pub unrecorded: i64,
    /// The longest duration that a server has recorded.
    pub longest_call: Duration,
    /// Whether a server has crashed or a connection was broken.
    pub has_broken: bool,
    /// The sum of all stalls.
    pub stalled: Duration,
    pub violation: Option<String>,
}

/// Draws one of `choices`. Listing a value twice makes it twice as likely.
pub fn pick<T: Copy, const N: usize>(random: &mut Random, choices: [T; N]) -> T {
    choices[random.below(N)]
}

pub fn listen() -> (Listener, UnboundedReceiverStream<io::Result<DuplexStream>>) {
    let (listener, incoming) = mpsc::unbounded_channel();
    (listener, UnboundedReceiverStream::new(incoming))
}

/// Waits until `time`, or forever if it is `None`.
pub async fn after(time: Option<Instant>) {
    match time {
        Some(time) => sleep_until(time).await,
        None => pending().await,
    }
}

impl Fleet {
    /// Starts up to three servers. Each is told to stop once, and restarts whenever it exits.
    pub fn start(faults: &Injector, random: &mut Random) -> Arc<Self> {
        let fleet = Arc::new(Self {
            faults: faults.clone(),
            request_timeout: ms(pick(random, [30_000, 30_000, 5_000, 500, 333])),
            // A client's pool has at most two connections, so a leaked permit blocks it.
            max_connections: pick(random, [1_000, 2]),
            hosts: (0..=random.below(3)).map(|_| Host::default()).collect(),
            log: Mutex::default(),
        });
        for host in 0..fleet.hosts.len() {
            let release = Instant::now() + ms(random.below(2_500) as u64);
            let fleet = Arc::clone(&fleet);
            tokio::spawn(async move {
                loop {
                    let stop = (release > Instant::now()).then_some(release);
                    fleet.run_server(host, stop).await;
                    sleep(ms(200)).await;
                }
            });
        }
        fleet
    }

    /// Runs a server until it crashes, or returns after `stop`. Its process then exits.
    async fn run_server(self: &Arc<Self>, host: usize, stop: Option<Instant>) {
        let config = GrpcServerConfig {
            listen_addr: "127.0.0.1:0".to_string(),
            request_timeout_ms: self.request_timeout.as_millis() as u64,
            max_concurrent_connections: self.max_connections,
            enable_reflection: false,
            ..GrpcServerConfig::default()
        };
        let store = TaskStore::new();
        lock(&self.log).stores.push(store.clone());
        let fleet = Arc::clone(self);
        let builder = GrpcServerBuilder::new(config)
            .with_interceptor(MetricsInterceptor::new(fleet.clone()))
            .with_interceptor(Gate { fleet, stop });
        let server = builder.add_service(store).build().await.unwrap();

        let (listener, incoming) = listen();
        let Host { process, crash } = &self.hosts[host];
        *lock(process) = Some((listener, JoinSet::new()));
        let serving = server.serve_with_incoming(incoming, after(stop));
        let overdue = stop.map(|stop| stop + self.request_timeout + MAX_CLOSING_TIME);
        let result = tokio::select! {
            biased;
            result = serving => result.map_err(|error| error.to_string()),
            () = crash.notified() => Ok(()),
            () = after(overdue) => Err("it still runs".into()),
        };
        if let Err(problem) = result {
            lock(&self.log).violation = Some(format!(
                "server {host} was told to stop: {problem}, expected Ok a second after \
                 `request_timeout_ms` at the latest (1.8)"
            ));
        }

        // What the server has written to a socket still arrives.
        sleep(ms(1)).await;
        self.faults.note(format_args!("server {host} exits"));
        *lock(process) = None;
    }

    /// A channel to the host whose number is the endpoint's port.
    pub fn open(self: &Arc<Self>, endpoint: &Endpoint) -> Channel {
        let fleet = Arc::clone(self);
        let host = endpoint.uri().port_u16().unwrap();
        let endpoint = endpoint.clone().initial_stream_window_size(WINDOW);
        endpoint.connect_with_connector_lazy(tower::service_fn(move |_| {
            std::future::ready(fleet.connect(host.into()).map(TokioIo::new))
        }))
    }

    /// Opens a connection of three pipes: client to network, network to socket, and socket to
    /// server. The network injects faults, and the socket closes when the server's process exits.
    fn connect(self: &Arc<Self>, host: usize) -> io::Result<DuplexStream> {
        let refused = || io::Error::from(io::ErrorKind::ConnectionRefused);
        let mut process = lock(&self.hosts[host].process);
        let (listener, sockets) = process.as_mut().ok_or_else(refused)?;
        let (client, network_to_client) = duplex(SOCKET_BUFFER);
        let (network_to_socket, socket_to_network) = duplex(SOCKET_BUFFER);
        let (socket_to_server, server) = duplex(SOCKET_BUFFER);
        listener.send(Ok(server)).map_err(|_| refused())?;

        let (from_network, to_network) = split(socket_to_network);
        let (from_server, to_server) = split(socket_to_server);
        sockets.spawn(async move {
            let copy = async |mut from: ReadHalf<_>, mut to: WriteHalf<_>| {
                let _ = tokio::io::copy(&mut from, &mut to).await;
                let _ = to.shutdown().await;
            };
            tokio::join!(copy(from_network, to_server), copy(from_server, to_network));
        });

        let (from_client, to_client) = split(network_to_client);
        let (from_socket, to_socket) = split(network_to_socket);
        let fleet = Arc::clone(self);
        tokio::spawn(async move {
            tokio::try_join!(
                fleet.relay("to", host, from_client, to_socket),
                fleet.relay("from", host, from_socket, to_client)
            )
        });
        Ok(client)
    }

    /// Carries one direction of a connection. An error breaks the connection.
    async fn relay(
        &self,
        direction: &str,
        host: usize,
        mut from: ReadHalf<DuplexStream>,
        mut to: WriteHalf<DuplexStream>,
    ) -> Result<(), Fault> {
        let mut buffer = vec![0; 2 * WINDOW as usize];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            let mut bytes = &buffer[..length];
            let step = format!("bytes travel {direction} server {host}");
            let possible = [Fault::Delay, Fault::Disconnection, Fault::Crash];
            if let Some(mut injection) = self.faults.at(step, &possible) {
                let (arrived, rest) = bytes.split_at(injection.below(length));
                let _ = to.write_all(arrived).await;
                bytes = rest;
                lock(&self.log).has_broken |= injection.fault != Fault::Delay;
                match injection.fault {
                    Fault::Delay => {
                        let stall = injection.duration(ms(5), ms(10_000));
                        lock(&self.log).stalled += stall;
                        sleep(stall).await;
                    }
                    Fault::Crash => self.hosts[host].crash.notify_waiters(),
                    fault => return Err(fault),
                }
            }
            let _ = to.write_all(bytes).await;
        }
        let _ = to.shutdown().await;
        Ok(())
    }
}

impl MetricsCollector for Fleet {
    fn record_request(&self, _: &str, _: Code, duration_ms: u64) {
        let mut log = lock(&self.log);
        log.unrecorded -= 1;
        log.longest_call = log.longest_call.max(ms(duration_ms));
    }

    fn increment_active_requests(&self) {
        let mut log = lock(&self.log);
        log.active += 1;
        log.unrecorded += 1;
    }

    fn decrement_active_requests(&self) {
        lock(&self.log).active -= 1;
    }
}

/// The last interceptor of a server that is told to stop at `stop`. It injects refusals, and logs
/// which attempts were admitted before the shutdown.
struct Gate {
    fleet: Arc<Fleet>,
    stop: Option<Instant>,
}

impl Interceptor for Gate {
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        let attempt = request.metadata().get("attempt").unwrap();
        let attempt = attempt.to_str().unwrap().to_string();
        let mut log = lock(&self.fleet.log);
        let step = format!("{attempt} arrives");
        if self.fleet.faults.at(step, &[Fault::Refusal]).is_some() {
            log.refused.push(attempt);
            return Err(Status::new(REFUSED, "injected"));
        }
        if self.stop.is_none_or(|stop| Instant::now() < stop) {
            let drained = self.stop.map(|stop| stop + self.fleet.request_timeout);
            log.admitted.insert(attempt, drained);
        }
        Ok(())
    }

    fn intercept_response<T>(&self, _: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "gate"
    }
}
