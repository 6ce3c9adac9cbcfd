//! The HTTP interface of the doubles, and a minimal server that exposes one on loopback.

use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// How long each request takes. Without it, a client that retries in a tight loop would keep the
/// paused clock from advancing.
pub const LATENCY: Duration = Duration::from_millis(2);

pub fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// A request as the server reads it.
#[derive(Clone)]
pub struct Received {
    pub method: String,
    pub path: String,
    pub query: HashMap<String, String>,
    /// The headers, with their names in lower case.
    pub headers: HashMap<String, String>,
    pub body: Vec<u8>,
}

/// An answer whose body is streamed, and may never end.
pub struct Reply {
    pub status: u16,
    pub headers: Vec<(String, String)>,
    pub chunks: BoxStream<'static, Vec<u8>>,
}

impl Reply {
    pub fn new(status: u16, body: impl ToString) -> Self {
        Self {
            status,
            headers: Vec::new(),
            chunks: stream::iter([body.to_string().into_bytes()]).boxed(),
        }
    }
}

/// A double that answers HTTP requests.
pub trait Server: Send + Sync {
    fn answer(self: Arc<Self>, request: Received) -> BoxFuture<'static, Reply>;
}

/// Serves HTTP/1.1 on a free port of loopback until the test ends, and returns the address.
pub async fn serve(server: Arc<dyn Server>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(async move {
        while let Ok((socket, _)) = listener.accept().await {
            tokio::spawn(serve_request(server.clone(), socket));
        }
    });
    address
}

async fn serve_request(server: Arc<dyn Server>, socket: TcpStream) -> io::Result<()> {
    let mut socket = BufReader::new(socket);
    let received = read_request(&mut socket).await?;
    let mut reply = server.answer(received).await;

    let mut head = format!("HTTP/1.1 {} \r\nConnection: close\r\n", reply.status);
    for (name, value) in reply.headers {
        head += &format!("{name}: {value}\r\n");
    }
    socket.write_all(format!("{head}\r\n").as_bytes()).await?;
    while let Some(chunk) = reply.chunks.next().await {
        socket.write_all(&chunk).await?;
    }
    Ok(())
}

async fn read_request(socket: &mut BufReader<TcpStream>) -> io::Result<Received> {
    // An empty line ends the head.
    let mut head = String::new();
    while socket.read_line(&mut head).await? > "\r\n".len() {}

    let mut words = head.split(' ');
    let method = words.next().unwrap_or_default();
    let target = words.next().unwrap_or("/");
    let url = reqwest::Url::parse(&format!("http://server{target}")).map_err(io::Error::other)?;
    let headers: HashMap<_, _> = head
        .lines()
        .filter_map(|line| line.split_once(": "))
        .map(|(name, value)| (name.to_lowercase(), value.to_owned()))
        .collect();

    let length = headers
        .get("content-length")
        .map_or(0, |length| length.parse().unwrap());
    let mut body = vec![0; length];
    socket.read_exact(&mut body).await?;

    Ok(Received {
        method: method.to_owned(),
        path: url.path().to_owned(),
        query: url.query_pairs().into_owned().collect(),
        headers,
        body,
    })
}
