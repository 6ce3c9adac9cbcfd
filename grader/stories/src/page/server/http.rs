//! A minimal HTTP server side, with one request and one response per connection.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::time::Duration;

use crate::lines::{self, MAX_TEXT_BYTES};

/// This is generous, because a browser also sends the cookies of all other servers on loopback.
const MAX_HEAD_BYTES: usize = 64 << 10;
const MAX_HEADERS: usize = 100;
/// How much of a refused request is read before the connection is closed.
const MAX_DISCARDED_BYTES: u64 = 64 << 20;
const READ_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) struct Request {
    pub(super) method: String,
    pub(super) path: String,
    headers: Vec<(String, String)>,
    pub(super) body: Vec<u8>,
}

impl Request {
    pub(super) fn header(&self, name: &str) -> Option<&str> {
        let found = self
            .headers
            .iter()
            .find(|(it, _)| it.eq_ignore_ascii_case(name));
        found.map(|(_, value)| value.as_str())
    }
}

/// Reads a request. If it is malformed or too large, the inner error is the response to send.
pub(super) fn read(connection: &TcpStream) -> io::Result<Result<Request, Response>> {
    connection.set_read_timeout(Some(READ_TIMEOUT))?;
    let mut input = BufReader::new(connection).take(MAX_HEAD_BYTES as u64);
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") && input.read_until(b'\n', &mut head)? > 0 {}

    let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
    let mut parsed = httparse::Request::new(&mut headers);
    match parsed.parse(&head) {
        Ok(httparse::Status::Complete(_)) => {}
        Err(httparse::Error::TooManyHeaders) => return Ok(Err(head_too_large())),
        _ if head.len() == MAX_HEAD_BYTES => return Ok(Err(head_too_large())),
        _ => return Ok(Err(malformed())),
    }

    let header = |header: &httparse::Header<'_>| {
        (
            header.name.to_owned(),
            String::from_utf8_lossy(header.value).into_owned(),
        )
    };
    let mut request = Request {
        method: parsed.method.unwrap_or_default().to_owned(),
        path: parsed.path.unwrap_or_default().to_owned(),
        headers: parsed.headers.iter().map(header).collect(),
        body: Vec::new(),
    };

    let Ok(length) = request.header("content-length").unwrap_or("0").parse() else {
        return Ok(Err(malformed()));
    };
    if length > MAX_TEXT_BYTES as u64 {
        let reason = format!("{}.", lines::too_large("The request"));
        return Ok(Err(Response::refusal("413 Content Too Large", &reason)));
    }
    input.set_limit(length);
    input.read_to_end(&mut request.body)?;
    if input.limit() > 0 {
        return Ok(Err(malformed()));
    }
    Ok(Ok(request))
}

fn malformed() -> Response {
    Response::refusal("400 Bad Request", "The request is malformed.")
}

fn head_too_large() -> Response {
    let reason = format!(
        "A request may have {MAX_HEADERS} headers, and {} KiB before its body. Delete your \
         cookies for this address.",
        MAX_HEAD_BYTES >> 10
    );
    Response::refusal("431 Request Header Fields Too Large", &reason)
}

/// Discards the remaining input. Closing a connection with unread input resets it, and the client
/// would lose the response.
pub(super) fn discard_rest(connection: &TcpStream) -> io::Result<()> {
    connection.shutdown(Shutdown::Write)?;
    io::copy(&mut connection.take(MAX_DISCARDED_BYTES), &mut io::sink()).map(drop)
}

pub(super) struct Response {
    status: &'static str,
    media_type: &'static str,
    body: String,
}

impl Response {
    pub(super) fn file(name: &str, text: &str) -> Self {
        let media_type = match name.rsplit('.').next() {
            Some("html") => "text/html",
            Some("css") => "text/css",
            Some("js") => "text/javascript",
            Some("json") => "application/json",
            _ => "text/plain",
        };
        Self {
            status: "200 OK",
            media_type,
            body: text.to_owned(),
        }
    }

    pub(super) fn refusal(status: &'static str, reason: &str) -> Self {
        Self {
            status,
            ..Self::file("", reason)
        }
    }

    pub(super) fn write(&self, mut connection: &TcpStream) -> io::Result<()> {
        let Self {
            status,
            media_type,
            body,
        } = self;
        let text = format!(
            "HTTP/1.1 {status}\r\nContent-Type: {media_type}; charset=utf-8\r\nContent-Length: \
             {}\r\nContent-Security-Policy: default-src 'self'; img-src data:; frame-ancestors \
             'none'\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: \
             same-origin\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n{body}",
            body.len()
        );
        connection.write_all(text.as_bytes())
    }
}
