//! Which servers make a majority, on a network so fast that even right clocks differ by more than a
//! reply takes.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use time_and_clocks::{NTPClient, NTPError, NtpReply, NtpTimestamp, NtpTransport, TimeSource};

const NOON: Duration = Duration::from_secs(1_800_000_000);

/// A machine whose clock is right, and stands still. A server whose name is a number replies at
/// once, and its clock is that many nanoseconds ahead. Any other server never replies.
struct Rack;

impl TimeSource for Rack {
    fn wall(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + NOON
    }

    fn monotonic(&self) -> Duration {
        Duration::ZERO
    }
}

impl NtpTransport for Rack {
    fn query(&self, server: &str, transmit: NtpTimestamp) -> Option<NtpReply> {
        let ahead = Duration::from_nanos(server.parse().ok()?);
        let time = NtpTimestamp::of(self.wall() + ahead);
        Some(NtpReply {
            origin: transmit,
            receive: time,
            transmit: time,
        })
    }
}

async fn sync(servers: &[&str]) -> (Result<f64, NTPError>, NTPClient) {
    let servers = servers.iter().copied().map(str::to_owned).collect();
    let mut client = NTPClient::new(servers, Arc::new(Rack), Arc::new(Rack));
    (client.sync().await, client)
}

#[tokio::test]
async fn right_servers_agree_though_no_clock_is_exact() {
    let (offset, client) = sync(&["0", "3500"]).await;
    let offset = offset.expect("3.5 µs are no contradiction");
    assert!((0.0..=3.5e-6).contains(&offset), "{offset} s");
    let (earliest, latest) = client.bounds().unwrap();
    let time = Rack.wall();
    assert!(
        earliest <= time && time <= latest,
        "the time is {time:?}, the bounds are {earliest:?} and {latest:?}"
    );
}

/// This is the limit that section 1.4 of the handout describes.
#[tokio::test]
async fn a_wrong_server_is_believed_if_no_other_has_ever_replied() {
    let (offset, _) = sync(&["0", "0", "5000000000"]).await;
    assert_eq!(offset, Ok(0.0), "two right servers outvote the third");
    let (offset, _) = sync(&["silent", "mute", "5000000000"]).await;
    assert_eq!(offset, Ok(5.0), "silent servers have no vote");
}

#[tokio::test]
async fn servers_a_millisecond_apart_contradict_each_other() {
    let (offset, _) = sync(&["0", "1000000"]).await;
    assert_eq!(offset, Err(NTPError::NoMajority));
}
