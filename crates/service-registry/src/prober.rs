//! The requests of health checks. This file is given.

use std::future::Future;
use std::io::{Error, Result};
use std::pin::Pin;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::HealthCheckDef;

/// Makes the requests of health checks. Tests have one that needs no network.
// given
pub trait Prober: Send + Sync {
    /// Makes one request, without a timeout. Returns whether the service is healthy.
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>>;
}

/// Makes the requests over TCP, without encryption.
// given
pub struct NetworkProber;

// given
impl Prober for NetworkProber {
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        Box::pin(async move {
            let answer = match check {
                HealthCheckDef::Http {
                    url,
                    method,
                    expected_status,
                    ..
                } => http_status(url, method)
                    .await
                    .map(|status| status == *expected_status),
                HealthCheckDef::Tcp { address, .. } => {
                    TcpStream::connect(address).await.map(|_| true)
                }
                HealthCheckDef::Grpc {
                    address, service, ..
                } => is_serving(address, service.as_deref().unwrap_or("")).await,
                // Nothing to ask: the service sends heartbeats.
                HealthCheckDef::Ttl { .. } => Ok(true),
            };
            answer.unwrap_or(false)
        })
    }
}

/// Makes an HTTP/1.1 request, and returns the status code of the response.
// given
async fn http_status(url: &str, method: &str) -> Result<u16> {
    // Spaces or line breaks would corrupt the request line.
    let is_plain = |text: &str| text.bytes().all(|byte| byte.is_ascii_graphic());
    let rest = url
        .strip_prefix("http://")
        .filter(|_| is_plain(url) && is_plain(method));
    let rest = rest.ok_or_else(|| Error::other("expected a URL that begins with http://"))?;
    let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let path = if path.is_empty() { "/" } else { path };
    let has_port = host
        .rsplit(':')
        .next()
        .is_some_and(|port| port.parse::<u16>().is_ok());

    let mut stream = if has_port && host.contains(':') {
        TcpStream::connect(host).await?
    } else {
        TcpStream::connect(format!("{host}:80")).await?
    };
    let request = format!("{method} {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await?;

    // Read only the start of the status line, such as `HTTP/1.1 200`.
    let mut line = [0; 12];
    stream.read_exact(&mut line).await?;
    let status = line
        .strip_prefix(b"HTTP/1.")
        .and_then(|line| str::from_utf8(&line[2..]).ok());
    status
        .and_then(|status| status.parse().ok())
        .ok_or_else(|| Error::other("no HTTP status"))
}

/// Asks gRPC's health service whether a service is `SERVING`. This speaks just enough HTTP/2 (RFC
/// 9113) for one call, and ignores the headers of the response.
// given
async fn is_serving(address: &str, service: &str) -> Result<bool> {
    // Lengths below 127 take one byte, in headers and messages.
    if address.len().max(service.len()) > 126 {
        return Err(Error::other("the address or the service name is too long"));
    }

    // The headers are HPACK literals (RFC 7541, 6.2.2). Most names are indices into its static
    // table.
    let mut headers = vec![0x83, 0x86]; // :method POST, :scheme http
    let literals: [(&[u8], &str); 4] = [
        (b"\x04", "/grpc.health.v1.Health/Check"), // :path
        (b"\x01", address),                        // :authority
        (b"\x0f\x10", "application/grpc"),         // content-type
        (b"\x00\x02te", "trailers"),
    ];
    for (name, value) in literals {
        headers.extend_from_slice(name);
        headers.push(value.len() as u8);
        headers.extend_from_slice(value.as_bytes());
    }

    // A gRPC message starts with a compression flag and a four-byte length. Its only Protobuf field
    // (tag 0x0a) is the service's name.
    let name_len = service.len() as u8;
    let mut request = vec![0, 0, 0, 0, name_len + 2, 0x0a, name_len];
    request.extend_from_slice(service.as_bytes());

    let mut stream = TcpStream::connect(address).await?;
    let mut sent = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec();
    sent.extend(frame(SETTINGS, 0, 0, &[]));
    sent.extend(frame(HEADERS, END_HEADERS, 1, &headers));
    sent.extend(frame(DATA, END_STREAM, 1, &request));
    stream.write_all(&sent).await?;

    let mut answer = Vec::new();
    loop {
        // A frame starts with its length (3 bytes), type, flags and stream id (4 bytes).
        let mut head = [0; 9];
        stream.read_exact(&mut head).await?;
        let length = u32::from_be_bytes([0, head[0], head[1], head[2]]) as usize;
        if length > MAX_FRAME {
            return Err(Error::other("the frame is larger than this side allows"));
        }
        let mut payload = vec![0; length];
        stream.read_exact(&mut payload).await?;

        let (kind, flags) = (head[3], head[4]);
        match kind {
            SETTINGS if flags & ACK == 0 => stream.write_all(&frame(SETTINGS, ACK, 0, &[])).await?,
            DATA => answer.extend(payload),
            RST_STREAM | GOAWAY => return Ok(false),
            _ => {}
        }
        // The only field of the response (tag 0x08) is the status, and 1 means `SERVING`.
        if answer.len() >= 7 {
            return Ok(answer == [0, 0, 0, 0, 2, 0x08, 1]);
        }
        if flags & END_STREAM != 0 && matches!(kind, DATA | HEADERS) {
            return Ok(false);
        }
    }
}

/// The largest payload that a server may send in one frame, unless its client allows more.
// given
const MAX_FRAME: usize = 16_384;
// given
const DATA: u8 = 0;
// given
const HEADERS: u8 = 1;
// given
const RST_STREAM: u8 = 3;
// given
const SETTINGS: u8 = 4;
// given
const GOAWAY: u8 = 7;
// given
const ACK: u8 = 1;
// given
const END_STREAM: u8 = 1;
// given
const END_HEADERS: u8 = 4;

/// Encodes an HTTP/2 frame.
// given
fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
    let mut frame = (payload.len() as u32).to_be_bytes()[1..].to_vec();
    frame.extend([kind, flags]);
    frame.extend(stream.to_be_bytes());
    frame.extend_from_slice(payload);
    frame
}
