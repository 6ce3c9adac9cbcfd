//! What a server's step means for its clocks and for the customer's address.

use stories::Step;

use super::address::format_stamp;
use super::reading::Reading;
use super::server::Server;

pub(super) const BOUNDS: &str = "the true time lies within the bounds";
pub(super) const ORDER: &str = "a write replaces the address that it knew of";
pub(super) const LEAD: &str = "a message moves a clock at most 500 ms ahead of its wall clock";
pub(super) const HARMS: &[(&str, &str)] = &[
    (BOUNDS, "A server is sure of a time that is wrong."),
    (ORDER, "A customer's new address was lost."),
    (LEAD, "One wrong clock dragged another into the future."),
];

pub(super) fn of(server: &Server, step: &mut Step<'_, Server>) {
    let stamp = step.after("stamp");
    let address = step.after("address");
    match (step.input, step.received) {
        (["write", text], _) => {
            step.announce(format!(
                "gives the new address {text} the timestamp {stamp}"
            ));
            if *text != address {
                step.say(format!("keeps {address}, whose timestamp is not smaller"));
            }
        }
        (["sync" | "read", ..], _) => step.announce(match server.reading {
            Some(Reading {
                true_ms,
                bounds_ms: Some((earliest, latest)),
            }) => format!(
                "places the time at {earliest} to {latest} ms, when it is really {true_ms} ms"
            ),
            _ => "cannot tell the time".to_owned(),
        }),
        (_, Some((_, write))) if step.changed("stamp").is_none() => {
            step.announce(format!(
                "refuses {} with the timestamp {}",
                write.text,
                format_stamp(write.stamp)
            ));
        }
        (_, Some((_, write))) => {
            step.say(format!("moves its clock to {stamp}"));
            if step.changed("address").is_some() {
                step.say(format!("takes over the address {address}"));
            } else {
                step.say(format!("keeps {address} instead of {}", write.text));
            }
        }
        _ => {}
    }
}
