//! The steps that every server takes: binding its port, serving requests and reporting errors.

use std::fmt::Display;
use std::io::{self, ErrorKind};
use std::process::ExitCode;

use axum::Router;
use tokio::net::TcpListener;
use tokio::time::{Duration, Instant, sleep, timeout};

/// How long requests are held back for a node that blocks its thread instead of yielding.
const START_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to wait for another process to release a port.
const PORT_RELEASE_TIMEOUT: Duration = Duration::from_secs(1);

/// Listens on this port of 127.0.0.1.
///
/// # Errors
///
/// Returns a message for the user if the port is not available.
pub async fn listen(port: u16) -> Result<TcpListener, String> {
    bind(port).await.map_err(|error| {
        format!(
            "cannot listen on port {port}: {error}; stop what has it, or choose another with --port"
        )
    })
}

/// Binds a port, retrying briefly while it is in use. It may still be held by a process that was
/// just killed, or by a child that has inherited the socket and not yet called `exec`.
pub(crate) async fn bind(port: u16) -> io::Result<TcpListener> {
    let start = Instant::now();
    loop {
        match TcpListener::bind(("127.0.0.1", port)).await {
            Err(error)
                if error.kind() == ErrorKind::AddrInUse
                    && start.elapsed() < PORT_RELEASE_TIMEOUT =>
            {
                sleep(Duration::from_millis(20)).await;
            }
            bound => return bound,
        }
    }
}

/// Serves `router`, and runs `node` on its own thread so that its blocking disk writes do not delay
/// the request handlers. Requests wait until `node` first yields, but for at most five seconds.
///
/// # Errors
///
/// Fails if `node` returns or panics, since it is meant to run forever.
pub async fn serve<F>(
    listener: TcpListener,
    router: Router,
    node: impl FnOnce() -> F + Send + 'static,
) -> Result<(), String>
where
    F: Future<Output = ()>,
{
    let (started, start) = tokio::sync::oneshot::channel();
    let (ended, end) = tokio::sync::oneshot::channel::<()>();
    std::thread::spawn(move || {
        let _ended = ended;
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a Tokio runtime can be created");
        runtime.block_on(async {
            // The runtime has only one thread, so this task cannot run before the node yields.
            tokio::spawn(async { started.send(()) });
            node().await;
        });
    });
    // If the node has stopped instead, `end` reports that below.
    let _ = timeout(START_TIMEOUT, start).await;
    tokio::select! {
        served = axum::serve(listener, router) => served.map_err(|error| error.to_string()),
        _ = end => Err("the node has stopped; see its messages above".to_owned()),
    }
}

/// Prints the error, if there is one, and returns the program's exit code.
pub fn finish(result: Result<(), impl Display>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::time::Duration;

    use axum::Router;
    use axum::routing::get;
    use bytes::Bytes;
    use http::Request;
    use node_kit::Peers;
    use node_kit::real::HttpPeers;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn a_request_waits_until_the_node_has_started() {
        static STARTED: AtomicBool = AtomicBool::new(false);
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let has_started = get(async || STARTED.load(Ordering::SeqCst).to_string());
        let router = Router::new().route("/", has_started);
        tokio::spawn(super::serve(listener, router, || async {
            // Imitate a thread that the operating system is slow to start.
            std::thread::sleep(Duration::from_millis(200));
            STARTED.store(true, Ordering::SeqCst);
            std::future::pending().await
        }));

        let request = Request::new(Bytes::new());
        let response = HttpPeers::new().call(&address, request).await.unwrap();
        assert_eq!(response.body(), "true");
    }
}
