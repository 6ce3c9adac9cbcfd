//! The steps that every server takes: binding its port and reporting errors.

use std::fmt::Display;
use std::io::{self, ErrorKind};
use std::process::ExitCode;

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::time::{Duration, Instant, sleep};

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

/// Returns a response with the status 503 that gives this `reason`.
pub(crate) fn unavailable(reason: impl Display) -> Response {
    let body = Json(json!({ "error": reason.to_string() }));
    (StatusCode::SERVICE_UNAVAILABLE, body).into_response()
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
