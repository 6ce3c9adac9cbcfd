//! Sends invalid frames to a node, which must close each connection without an answer (1.12).

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Duration, timeout};

use super::check;

struct BadFrame {
    description: &'static str,
    bytes: &'static [u8],
    /// Whether the sender closes its half of the connection afterwards.
    ends_stream: bool,
}

const BAD_FRAMES: [BadFrame; 5] = [
    BadFrame {
        description: "a frame of 4 GiB",
        bytes: &[0xff; 64],
        ends_stream: false,
    },
    BadFrame {
        description: "a frame of 16 MiB and one byte",
        bytes: &[1, 0, 0, 1],
        ends_stream: false,
    },
    BadFrame {
        description: "an empty frame",
        bytes: &[0; 4],
        ends_stream: false,
    },
    BadFrame {
        description: "a frame that is not JSON",
        bytes: b"\0\0\0\x08{\"never\"",
        ends_stream: false,
    },
    BadFrame {
        description: "a frame that ends early",
        bytes: b"\0\0\0\x08{",
        ends_stream: true,
    },
];

/// Enough connections to exhaust a server that leaks a slot for each.
const MANY_CONNECTIONS: usize = 300;
/// How long a node may take to close a connection, in real time.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(8);

pub(super) async fn check_bad_frames(address: &str) {
    for frame in BAD_FRAMES.iter().cycle().take(MANY_CONNECTIONS) {
        check_connection_is_closed(address, frame).await;
    }
}

async fn check_connection_is_closed(address: &str, frame: &BadFrame) {
    let what = frame.description;
    let stream = TcpStream::connect(address).await;
    let mut stream = stream.unwrap_or_else(|error| {
        panic!(
            "connecting to a node to send {what}: got {error}, expected a connection: start() \
             binds the address, and invalid input closes only its own connection (1.12, 1.13)"
        )
    });
    // The node may have closed the connection already.
    let _ = stream.write_all(frame.bytes).await;
    if frame.ends_stream {
        let _ = stream.shutdown().await;
    }

    let mut rest = Vec::new();
    // The end of the stream or a reset: either way the other side closed it.
    let Ok(closed) = timeout(CLOSE_TIMEOUT, stream.read_to_end(&mut rest)).await else {
        let message = format!(
            "the connection {CLOSE_TIMEOUT:?} after {what}: got an open one, expected the node to \
             close it (1.12)"
        );
        panic!("{}", testbed::no_progress(message));
    };
    let action = format!("(bytes received, end of the stream) after {what}");
    let rule = "0 bytes: the node closes the connection without an answer";
    check(rest.is_empty(), &action, &(rest.len(), closed), rule);
}
