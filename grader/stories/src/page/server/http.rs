//! One request and one response on a connection, which is all that the page needs of HTTP.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::time::Duration;

/// In bytes, for head and body together. The moves of a long game take a few thousand.
const LONGEST_REQUEST: u64 = 1 << 20;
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

/// None if the request is malformed or too long.
pub(super) fn read(connection: &TcpStream) -> io::Result<Option<Request>> {
    connection.set_read_timeout(Some(READ_TIMEOUT))?;
    let mut input = BufReader::new(connection.take(LONGEST_REQUEST));
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") && input.read_until(b'\n', &mut head)? > 0 {}
    let mut headers = [httparse::EMPTY_HEADER; 64];
    let mut parsed = httparse::Request::new(&mut headers);
    if !parsed.parse(&head).is_ok_and(|it| it.is_complete()) {
        return Ok(None);
    }
    let header = |it: &httparse::Header<'_>| {
        (
            it.name.to_owned(),
            String::from_utf8_lossy(it.value).into_owned(),
        )
    };
    let mut request = Request {
        method: parsed.method.unwrap_or_default().to_owned(),
        path: parsed.path.unwrap_or_default().to_owned(),
        headers: parsed.headers.iter().map(header).collect(),
        body: Vec::new(),
    };
    match request.header("content-length").unwrap_or("0").parse() {
        Ok(length) if length < LONGEST_REQUEST => {
            input.take(length).read_to_end(&mut request.body)?
        }
        _ => return Ok(None),
    };
    Ok(Some(request))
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
            "HTTP/1.1 {status}\r\nContent-Type: {media_type}; charset=utf-8\r\nContent-Length: {}\r\n\
             Content-Security-Policy: default-src 'self'; img-src data:; frame-ancestors 'none'\r\n\
             X-Content-Type-Options: nosniff\r\nReferrer-Policy: same-origin\r\nCache-Control: no-store\r\n\
             Connection: close\r\n\r\n{body}",
            body.len()
        );
        connection.write_all(text.as_bytes())
    }
}
