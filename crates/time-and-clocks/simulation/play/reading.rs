//! The bounds that a client has given, beside the true time at that moment.

use std::time::{Duration, SystemTime};

use stories::list;
use time_and_clocks::NTPClient;

use super::machine::shown;

/// Allows for the rounding errors of a solution.
const SLACK: Duration = Duration::from_micros(10);

pub(super) struct Reading {
    pub(super) true_ms: i128,
    pub(super) bounds_ms: Option<(i128, i128)>,
}

impl Reading {
    pub(super) fn new(client: &NTPClient, true_time: SystemTime) -> Self {
        let bounds = client.bounds();
        Self {
            true_ms: shown(true_time),
            bounds_ms: bounds
                .map(|(earliest, latest)| (shown(earliest - SLACK), shown(latest + SLACK))),
        }
    }

    pub(super) fn check(&self, server: &str) -> Result<(), String> {
        match self.bounds_ms {
            Some((earliest, latest)) if !(earliest..=latest).contains(&self.true_ms) => {
                let claim = if earliest == latest {
                    format!("exactly {earliest}")
                } else {
                    format!("between {earliest} and {latest}")
                };
                Err(format!(
                    "the time is {} ms, but {server} is sure that it is {claim} ms",
                    self.true_ms
                ))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn facts(&self) -> [(&'static str, String); 2] {
        let bounds = self.bounds_ms;
        let bounds = bounds.map(|(earliest, latest)| format!("{earliest} to {latest}"));
        [("true", self.true_ms.to_string()), ("bounds", list(bounds))]
    }
}
