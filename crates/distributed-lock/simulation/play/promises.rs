//! What the service has promised to its clients, and whether its later responses keep to that.

use std::time::Duration;

use stories::capitalised;

use super::message::{Grant, Message};

pub(super) const ONE_HOLDER: &str = "two leases of a lock never overlap";
pub(super) const LEASES_END: &str = "a lease that has ended blocks no client and never comes back";

/// A guarantee, and how it was broken.
pub(super) type Violation = (&'static str, String);

/// The last lease, until its end or until its client gives it up.
#[derive(Default)]
pub(super) struct Promises(Option<(String, Grant, Duration)>);

impl Promises {
    pub(super) fn check(
        &mut self,
        now: Duration,
        client: &str,
        request: &Message,
        response: &Message,
    ) -> Result<(), Violation> {
        self.0.take_if(|(_, grant, end)| {
            *end <= now || matches!(request, Message::Release(it) if it == grant)
        });
        let client = capitalised(client);
        let seconds = now.as_secs_f64();
        match (response, &mut self.0) {
            (Message::Granted(grant, end), None) => self.0 = Some((client, *grant, *end)),
            (Message::Granted(..), Some((holder, _, end))) => {
                let end = end.as_secs_f64();
                let text = format!(
                    "{client} gets a new lease at {seconds} s, although {holder}'s earlier lease \
                     runs until {end} s"
                );
                return Err((ONE_HOLDER, text));
            }
            (Message::Busy, None) => {
                let text =
                    format!("{client} is turned away at {seconds} s, when no lease is running");
                return Err((LEASES_END, text));
            }
            (Message::Renewed(renewed, Some(new_end)), Some((_, grant, end)))
                if renewed == grant =>
            {
                *end = *new_end
            }
            (Message::Renewed(_, Some(_)), _) => {
                let text = format!("{client} renews a lease at {seconds} s, after it has ended");
                return Err((LEASES_END, text));
            }
            _ => {}
        }
        Ok(())
    }
}
