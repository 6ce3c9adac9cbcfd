//! Ports for the nodes of a test.

use std::io;
use std::net::TcpListener;
use std::sync::atomic::{AtomicU32, Ordering};

/// The range lies below the ephemeral ports. Otherwise an outgoing connection could take a port
/// after we have found it free, but before its node has started.
const FIRST_PORT: u32 = 10_000;
const PORT_COUNT: u32 = 20_000;

/// Finds `count` free ports on loopback. Within one process, no port is returned twice.
///
/// # Errors
///
/// Fails once every port in the range has been tried.
pub fn free_ports(count: usize) -> io::Result<Vec<u16>> {
    static TRIED: AtomicU32 = AtomicU32::new(0);
    // Each process starts at a different offset, so that concurrent tests rarely collide.
    let start = std::process::id().wrapping_mul(97);
    let mut ports = Vec::new();
    while ports.len() < count {
        let tried = TRIED.fetch_add(1, Ordering::Relaxed);
        if tried >= PORT_COUNT {
            return Err(io::Error::other("no port is free on loopback"));
        }
        let port = FIRST_PORT + start.wrapping_add(tried) % PORT_COUNT;
        let port = u16::try_from(port).map_err(io::Error::other)?;
        if TcpListener::bind(("127.0.0.1", port)).is_ok() {
            ports.push(port);
        }
    }
    Ok(ports)
}
