//! What a step of the service, the store or a client means for the lock.

use stories::{Playable, Step};

use super::message::Message;
use super::node::Node;
use super::promises::{LEASES_END, ONE_HOLDER};
use super::store::FENCING;

pub(super) const HARMS: &[(&str, &str)] = &[
    (ONE_HOLDER, "The lock was held twice at the same time."),
    (LEASES_END, "A lease was still in force after its end."),
    (FENCING, "A former holder of the lock overwrote newer data."),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    let Some((from, message)) = step.received else {
        return;
    };
    let Some((_, response)) = step.sent.first() else {
        return step.say(match message {
            Message::Granted(grant, _) => format!(
                "learns that the lock is granted, with token {}",
                grant.token
            ),
            Message::Busy => "learns that the lock is taken".to_owned(),
            _ if message.is_refusal() => "learns that the request was refused".to_owned(),
            _ => "learns that the request has succeeded".to_owned(),
        });
    };
    let client = step.title(from);
    let verb = if response.is_refusal() {
        "refuses"
    } else {
        "accepts"
    };
    step.announce(match (message, response) {
        (_, Message::Granted(grant, end)) => {
            format!(
                "grants the lock to {client} until {:.0} s, with token {}",
                end.as_secs_f64(),
                grant.token
            )
        }
        (_, Message::Renewed(_, Some(end))) => {
            format!("extends {client}'s lease until {:.0} s", end.as_secs_f64())
        }
        (Message::Renew(_), _) => format!("refuses to renew {client}'s lease"),
        (Message::Release(grant), _) => {
            format!("{verb} {client}'s release with token {}", grant.token)
        }
        (Message::Write(grant, value), _) => format!(
            "{verb} {client}'s write of {value} with token {}",
            grant.token
        ),
        _ => format!("tells {client} that the lock is taken"),
    });
    if let (Node::Service(service), Message::Release(_)) = (node, message) {
        step.announce(match service.holder() {
            Some(holder) => format!("leaves the lock with {}", Node::title(&holder)),
            None => "treats the lock as free".to_owned(),
        });
    }
}
