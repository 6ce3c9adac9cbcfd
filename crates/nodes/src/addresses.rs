//! Rejects addresses of peers that cannot work, before a server touches its data.

use std::collections::BTreeSet;
use std::num::NonZeroU16;

use http::uri::Authority;

/// The port that the HTTP client uses for an address without one.
const DEFAULT_PORT: u16 = 80;
/// The servers listen only on this address.
const LOOPBACK: &str = "127.0.0.1";

/// Checks the addresses that were given with `flag` to a node that listens on `own_port`.
///
/// Host names are not resolved, because a peer need not exist yet. Other mistakes show once it answers.
pub(crate) fn check<'a>(
    flag: &str,
    addresses: impl IntoIterator<Item = &'a String>,
    own_port: u16,
) -> Result<(), String> {
    let mut seen = BTreeSet::new();
    for address in addresses {
        if address.is_empty() {
            return Err(format!(
                "{flag} has an empty address; look for an extra comma or an unset variable"
            ));
        }
        let Some((host, port)) = parse(address) else {
            return Err(format!(
                "{flag}: `{address}` is not HOST:PORT; write it like 127.0.0.1:8081, without \
                 http://, a path or spaces"
            ));
        };
        if port.is_none() {
            eprintln!("warning: {flag}: `{address}` has no port, so port {DEFAULT_PORT} is used");
        }

        let port = port.map_or(DEFAULT_PORT, NonZeroU16::get);
        if host == LOOPBACK && port == own_port {
            return Err(format!(
                "{flag}: `{address}` is this node's own address; name only other nodes"
            ));
        }
        if !seen.insert((host, port)) {
            return Err(format!(
                "{flag}: `{address}` is listed twice; each node needs its own address"
            ));
        }
    }
    Ok(())
}

/// Splits an address into its normalised host and its port, or returns `None` if it is invalid.
fn parse(address: &str) -> Option<(String, Option<NonZeroU16>)> {
    let authority: Authority = address.parse().ok()?;
    let host = authority.host();
    // The host is missing in both `:8081` and `8081`.
    if host.is_empty() || address.parse::<u16>().is_ok() {
        return None;
    }
    let port = match authority.port_u16() {
        Some(port) => Some(NonZeroU16::new(port)?),
        None if address.ends_with(host) => None,
        None => return None,
    };
    let host = match host.to_ascii_lowercase().as_str() {
        "localhost" | "0.0.0.0" => LOOPBACK.to_owned(),
        other => other.to_owned(),
    };
    Some((host, port))
}
