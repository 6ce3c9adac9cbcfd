//! A test with time servers. Yours may have servers that are slow, wrong or silent.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use crate::{NTPClient, NtpReply, NtpTimestamp, NtpTransport, TimeSource};

/// The right time, at which each server replies.
fn noon() -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_secs(1_800_000_000)
}

/// A machine whose clock is 7 s behind, and stands still.
struct Late;

impl TimeSource for Late {
    fn wall(&self) -> SystemTime {
        noon() - Duration::from_secs(7)
    }

    fn monotonic(&self) -> Duration {
        Duration::ZERO
    }
}

impl NtpTransport for Late {
    fn query(&self, _server: &str, transmit: NtpTimestamp) -> Option<NtpReply> {
        // Servers send the seconds since 1900, multiplied by 2^32.
        let noon = NtpTimestamp(4_008_988_800 << 32);
        Some(NtpReply {
            origin: transmit,
            receive: noon,
            transmit: noon,
        })
    }
}

/// Section 1.4, hint 6.
#[test_kit::test]
async fn a_client_finds_out_that_its_clock_is_late() {
    let servers = vec!["time-1".to_owned(), "time-2".to_owned()];
    let mut client = NTPClient::new(servers, Arc::new(Late), Arc::new(Late));
    let offset = client
        .sync()
        .await
        .expect("`sync` should succeed, because both servers reply");
    assert!(
        (offset - 7.0).abs() < 0.001,
        "`sync` should return an offset of 7 s, by which the clock is behind the servers, whose \
         timestamps count from 1900; got {offset}"
    );
}
