//! The TCP connections between nodes and clients, on which each packet is one line.

use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::thread;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde::{Deserialize, Serialize};
use testbed::sim::{NodeId, RequestId, Service};

use crate::text;

const MAX_PACKET_MIB: usize = 16;
/// If this many packets are waiting for a peer, further ones are lost.
const MAX_QUEUED: usize = 10_000;
const TIMEOUT: Duration = Duration::from_secs(1);
pub const RECONNECT_PAUSE: Duration = Duration::from_millis(20);

#[derive(Serialize, Deserialize)]
pub enum Packet<M, Q, R> {
    Message {
        from: NodeId,
        to: NodeId,
        message: M,
    },
    Request(RequestId, Q),
    Response(RequestId, R),
}

pub type PacketOf<S> =
    Packet<<S as Service>::Message, <S as Service>::Request, <S as Service>::Response>;

impl<M: Serialize, Q: Serialize, R: Serialize> Packet<M, Q, R> {
    pub fn to_line(&self) -> Result<String> {
        let line = text::encode(self)? + "\n";
        ensure!(
            line.len() <= MAX_PACKET_MIB << 20,
            "it has {} bytes, but the limit is {MAX_PACKET_MIB} MiB",
            line.len()
        );
        Ok(line)
    }
}

/// Reads the next packet's line. Returns `None` once the connection has ended.
pub fn read_line(connection: &mut impl BufRead) -> Result<Option<Vec<u8>>> {
    let limit = MAX_PACKET_MIB << 20;
    let mut line = Vec::new();
    let result = connection.take(limit as u64).read_until(b'\n', &mut line);
    if result.is_ok() && line.ends_with(b"\n") {
        return Ok(Some(line));
    }
    ensure!(line.len() < limit, "it is longer than {MAX_PACKET_MIB} MiB");
    Ok(None)
}

pub fn connect(address: SocketAddr) -> io::Result<TcpStream> {
    let stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Accepts connections forever, and passes each line to `deliver`, along with its connection.
pub fn serve(
    listener: &TcpListener,
    deliver: impl Fn(Result<Vec<u8>>, &Arc<TcpStream>) + Clone + Send + 'static,
) {
    loop {
        let deliver = deliver.clone();
        let accepted = listener.accept().and_then(|(stream, _)| {
            // A client that does not read its response must not block the node.
            stream.set_write_timeout(Some(TIMEOUT))?;
            let stream = Arc::new(stream);
            thread::Builder::new().spawn(move || {
                let mut reader = BufReader::new(&*stream);
                while let Some(line) = read_line(&mut reader).transpose() {
                    let is_too_long = line.is_err();
                    deliver(line, &stream);
                    if is_too_long {
                        break;
                    }
                }
            })
        });
        // There may be too many connections for the moment.
        if accepted.is_err() {
            thread::sleep(RECONNECT_PAUSE);
        }
    }
}

/// Returns the queue of a new thread that sends lines to a peer, in order.
pub fn link_to(address: SocketAddr) -> SyncSender<String> {
    let (queue, lines) = mpsc::sync_channel(MAX_QUEUED);
    thread::spawn(move || forward(address, &lines));
    queue
}

fn forward(address: SocketAddr, lines: &Receiver<String>) {
    // Simulated nodes all boot at once, so nothing may be lost because the peer starts later.
    let mut connection = connect(address).ok();
    while connection.is_none() {
        thread::sleep(RECONNECT_PAUSE);
        connection = connect(address).ok();
    }

    for line in lines {
        connection = connection.filter(is_open).or_else(|| connect(address).ok());
        connection.take_if(|stream| stream.write_all(line.as_bytes()).is_err());
        if connection.is_none() {
            // As in the simulator, the messages to a node that is down are lost.
            lines.try_iter().for_each(drop);
        }
    }
}

/// Whether the peer still has this connection. After it has restarted, the first write would
/// succeed, but be lost.
fn is_open(stream: &TcpStream) -> bool {
    let peeked = stream
        .set_nonblocking(true)
        .and_then(|()| stream.peek(&mut [0]));
    peeked.is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
        && stream.set_nonblocking(false).is_ok()
}
