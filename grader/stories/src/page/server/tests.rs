use std::io::Read;
use std::net::Shutdown;

use super::*;

const OWN: &str = "Host: 127.0.0.1:7";
const NAVIGATION: &str = "Sec-Fetch-Site: cross-site\nSec-Fetch-Mode: navigate";

/// Checks that the response to a request with this method and path, and these headers, has all
/// `parts`.
#[track_caller]
fn expect(target: &str, headers: &str, body: &[u8], parts: &[&str]) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let server = Server {
        secret: "secret".to_owned(),
        exercise: "payments".to_owned(),
        programs: Programs::new(Path::new("simulation")).unwrap(),
    };
    let mut client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    let (connection, _) = listener.accept().unwrap();
    std::thread::spawn(move || server.handle(&connection).unwrap());
    let head = format!("{target} HTTP/1.1\n{headers}\n\n").replace('\n', "\r\n");
    client.write_all(head.as_bytes()).unwrap();
    client.write_all(body).unwrap();
    client.shutdown(Shutdown::Write).unwrap();
    let mut response = String::new();
    client.read_to_string(&mut response).unwrap();
    for part in parts {
        assert!(
            response.contains(part),
            "expected `{part}` for {target} with {headers:.200}, found {response:.600}"
        );
    }
}

#[test]
fn the_page_works_through_a_forwarded_port() {
    for headers in [
        OWN,
        "Host: LocalHost",
        "Host: [::1]",
        // `ssh -L`, in a browser that sends no `Sec-Fetch-Site`.
        "Host: localhost:8\nOrigin: http://localhost:8",
        "Host: [::1]:8\nOrigin: http://[::1]:8",
        // Forwarders with a public name, which rewrite `Host`, and some `Origin` too.
        "Host: localhost:7\nOrigin: https://localhost:7",
        "Host: localhost:7\nOrigin: https://box.test\nX-Forwarded-Host: box.test",
        "Host: localhost:7\nOrigin: https://box.test\nSec-Fetch-Site: same-origin",
    ] {
        expect("GET /secret/picture.js", headers, b"", &["200 OK"]);
    }
    let after_login = format!("{OWN}\n{NAVIGATION}");
    expect("GET /secret/?from=login", &after_login, b"", &["<title>"]);
}

#[test]
fn other_sites_are_refused_with_the_reason() {
    for host in [
        "rebound.test:7",
        "localhost.rebound.test",
        "127.0.0.1.rebound.test:7",
        "localhost:7@rebound.test",
        "rebound.test\nX-Forwarded-Host: localhost\nSec-Fetch-Site: same-origin",
    ] {
        let headers = format!("Host: {host}");
        expect("GET /secret/", &headers, b"", &["403", "forward a port"]);
    }
    for target in ["GET /", "GET /guess/", "GET /secrets/", "GET /?/secret/"] {
        expect(target, OWN, b"", &["403", "lacks the secret"]);
    }
    for (target, sender) in [
        ("POST /secret/ask", "Origin: http://127.0.0.1:8"),
        ("POST /secret/ask", "Origin: https://elsewhere.test"),
        ("POST /secret/ask", "Origin: null"),
        ("OPTIONS /secret/ask", "Origin: https://elsewhere.test"),
        ("POST /secret/build", NAVIGATION),
        ("GET /secret/picture.js", NAVIGATION),
        ("GET /secret/picture.js", "Sec-Fetch-Site: same-site"),
        ("GET /secret/", "Sec-Fetch-Site: cross-site"),
    ] {
        let headers = format!("{OWN}\n{sender}");
        expect(target, &headers, b"", &["403", "another site"]);
    }
    expect("GET /secret/../Cargo.toml", OWN, b"", &["404"]);
}

#[test]
fn a_request_above_a_limit_is_refused_by_name() {
    let ask = "POST /secret/ask";
    let body = vec![b' '; 8 << 20];
    let headers = format!("{OWN}\nContent-Length: {}", body.len());
    expect(ask, &headers, &body, &["413", "larger than 1 MiB"]);
    let headers = format!("{OWN}\nCookie: {}", "a".repeat(64 << 10));
    expect(ask, &headers, b"", &["431", "64 KiB"]);
    let headers = OWN.to_owned() + &"\nA: b".repeat(100);
    expect(ask, &headers, b"", &["431", "100 headers"]);
    let headers = format!("{OWN}\nContent-Length: 3");
    expect(ask, &headers, b"{}", &["400", "malformed"]);
}

#[test]
fn a_port_that_is_taken_is_named() {
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = taken.local_addr().unwrap().port();
    let served = serve("payments", Path::new(""), None, port, &mut io::sink());
    let message = served.unwrap_err().to_string();
    assert!(
        message.contains(&format!("port {port}")) && message.contains("--port"),
        "{message}"
    );
}

#[test]
fn every_module_that_the_page_imports_is_served() {
    let imports = FILES.iter().flat_map(|(_, text)| text.lines());
    let imports = imports.filter(|line| line.starts_with("import "));
    for line in imports {
        let is_served = |(name, _): &(&str, &str)| line.ends_with(&format!("\"./{name}\";"));
        assert!(FILES.iter().any(is_served), "{line}");
    }
}
