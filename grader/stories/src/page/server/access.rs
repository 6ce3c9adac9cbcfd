//! Decides which requests to answer. Only the server's own page is allowed, but it may connect
//! through a forwarded port.

use super::http::Request;

/// The accepted host names. Refusing all others prevents DNS rebinding.
const LOOPBACK_NAMES: [&str; 3] = ["127.0.0.1", "localhost", "[::1]"];

/// Returns the part of the request's path after the `secret`, or the reason for refusing it.
pub(super) fn requested_file<'a>(
    request: &'a Request,
    secret: &str,
) -> Result<&'a str, &'static str> {
    if !request.header("host").is_some_and(is_loopback) {
        return Err(
            "The page opens only as 127.0.0.1, localhost or [::1]. From another computer, forward \
             a port, as `ssh -L` does.",
        );
    }
    let path = request.path.split('?').next().unwrap_or_default();
    let file = path.strip_prefix(&format!("/{secret}/")).ok_or(
        "This address lacks the secret. After the port, add the rest of the address that `play \
         --web` has printed, with its last `/`.",
    )?;
    // A port forwarder's login page or a web-based editor may link here. That is safe, because the
    // linking site cannot read the response.
    let opens_the_page = request.method == "GET"
        && file.is_empty()
        && request.header("sec-fetch-mode") == Some("navigate");
    if opens_the_page || !is_from_another_origin(request) {
        Ok(file)
    } else {
        Err(
            "This request comes from another site. Only the page of `play --web` may use this \
             server.",
        )
    }
}

/// Ignores the port, because a tunnel may use any port at the browser's end.
fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    LOOPBACK_NAMES.contains(&name.to_ascii_lowercase().as_str())
}

fn is_from_another_origin(request: &Request) -> bool {
    // The browser's own comparison stays right when a forwarder rewrites `Host` or `Origin`. No
    // page can set this header.
    if let Some(site) = request.header("sec-fetch-site") {
        return site != "same-origin" && site != "none";
    }
    let Some(origin) = request.header("origin") else {
        return false;
    };
    let Some((_scheme, sender)) = origin.split_once("://") else {
        return true;
    };
    // Another site can add `X-Forwarded-Host` only with the server's consent, which it never gives.
    let own_names = ["host", "x-forwarded-host"].map(|name| request.header(name));
    !own_names.contains(&Some(sender))
}
