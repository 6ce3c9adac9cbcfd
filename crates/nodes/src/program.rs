//! The steps that every server takes: opening its data, binding its port and serving requests.

use std::fmt::Display;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use axum::Router;
use node_kit::Store;
use node_kit::real::FileStore;
use tokio::net::TcpListener;
use tokio::time::{Duration, Instant, sleep};

/// How long to wait for another process to release a port.
const PORT_RELEASE_TIMEOUT: Duration = Duration::from_secs(1);

/// Creates the data folder unless it exists.
///
/// # Errors
///
/// Returns a message for the user, with the cause and a remedy.
pub fn make_folder(folder: &Path) -> Result<(), String> {
    std::fs::create_dir_all(folder).map_err(|error| {
        format!(
            "cannot make the folder {}: {error}; choose another with --data-dir",
            folder.display()
        )
    })
}

/// The store in `folder`, which is made if there is none.
///
/// # Errors
///
/// Returns a message for the user, with the cause and a remedy.
pub fn open_store(folder: &Path, name: &str) -> Result<Arc<dyn Store>, String> {
    make_folder(folder)?;
    let path = folder.join(name);
    // The library that reads the file panics at some kinds of damage, and the store reports them all.
    let hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(|_| {}));
    let store = FileStore::open(&path);
    std::panic::set_hook(hook);
    match store {
        Ok(store) => Ok(Arc::new(store)),
        Err(error @ node_kit::StoreError::Damaged(_)) => Err(format!(
            "{}: {error}; restore it from a copy. Without one, start this node with an empty folder only \
             while all others run and have everything",
            path.display()
        )),
        Err(error) => Err(format!("{}: {error}", path.display())),
    }
}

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
/// the request handlers.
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
    let (ended, end) = tokio::sync::oneshot::channel::<()>();
    std::thread::spawn(move || {
        let _ended = ended;
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build();
        runtime
            .expect("the system gives a thread its timers")
            .block_on(node());
    });
    tokio::select! {
        served = axum::serve(listener, router) => served.map_err(|error| error.to_string()),
        _ = end => Err("the node has ended; what it said stands above".to_owned()),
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
