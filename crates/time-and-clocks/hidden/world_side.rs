// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::time::{Duration, SystemTime};

use super::{World, at};
use api::{NtpReply, NtpTimestamp, NtpTransport, TimeSource};

impl TimeSource for World {
    fn wall(&self) -> SystemTime {
        let ahead = self.now().ahead;
        at(self.monotonic_seconds() + ahead)
    }

    fn monotonic(&self) -> Duration {
        // The machine has been up for a while.
        Duration::from_secs(5_000) + Duration::from_secs_f64(self.monotonic_seconds())
    }
}

impl NtpTransport for World {
    fn query(&self, server: &str, transmit: NtpTimestamp) -> Option<NtpReply> {
        let packet = self.round_trip(server, transmit.0)?;
        // A server writes its times as the protocol says, whatever the submission's `of` does.
        let stamp = |time| NtpTimestamp(super::NtpTimestamp::of(time).0);
        Some(NtpReply {
            origin: NtpTimestamp(packet.origin),
            receive: stamp(packet.receive),
            transmit: stamp(packet.transmit),
        })
    }
}
