//! What a step of the shop or the bank means for the customer's money.

use distributed_fundamentals::CallError;
use stories::Step;

use super::Node;
use super::message::{Message, short_key};

pub(super) const ONCE: &str = "a payment is charged at most once";
pub(super) const TRUTH: &str = "the shop tells its customer the truth";
pub(super) const HARMS: &[(&str, &str)] = &[
    (ONCE, "A customer lost money."),
    (
        TRUTH,
        "A customer was told something false about a payment.",
    ),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    match step.received {
        Some((_, Message::Charge { request, .. })) => {
            step.announce(match step.added("charged").first() {
                Some(euros) => format!("charges {euros} euros for key {}", short_key(request.key)),
                None => format!(
                    "repeats its response for key {} without charging again",
                    short_key(request.key)
                ),
            })
        }
        Some((_, Message::Paid(response))) => step.say(format!(
            "gets the response for key {}",
            short_key(response.key)
        )),
        None => {}
    }

    for (_, message) in step.sent {
        if let Message::Charge { request, .. } = message {
            step.say(format!(
                "asks the bank for {} euros under key {}",
                request.body.escape_ascii(),
                short_key(request.key)
            ));
        }
    }

    if let Node::Shop(shop) = node
        && step.changed("calls").is_some()
        && let Some(order) = shop.orders.last()
        && let Some(outcome) = order.outcome
    {
        let euros = order.euros;
        let verdict = match outcome {
            Ok(()) => "are paid",
            Err(CallError::NotDone) => "were certainly not charged",
            Err(_) => "may or may not have been charged",
        };
        step.announce(format!(
            "tells its customer that the {euros} euros {verdict}"
        ));
    }
}
