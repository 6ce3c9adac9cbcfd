//! Says what a step means for a node's vote, role, log and client.

use stories::Step;

use super::message::{Message, Request, Response};
use super::node::Node;
use super::status::{Answer, Role};

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    for &(to, message) in step.sent {
        let peer = step.title(to);
        match message {
            Message::Request(_, Request::Nominate) => step.say(format!("nominates {peer}")),
            Message::Response(_, Response::Ballot(reply)) if reply.granted => {
                step.say(format!("votes for {peer}"))
            }
            Message::Response(_, Response::Ballot(_)) => {
                step.announce(format!("refuses to vote for {peer}"))
            }
            Message::Response(_, Response::Append(reply)) if !reply.accepted => {
                step.say(format!("refuses an append from {peer}"))
            }
            _ => {}
        }
    }

    if step.changed("role").is_some() {
        let epoch = step.after("epoch");
        step.announce(match node.server.status().role {
            Role::Primary => format!("wins the election for epoch {epoch}"),
            Role::Unelected => "takes the lead without an election".to_owned(),
            Role::Candidate => format!("stands for election in epoch {epoch}"),
            Role::Replica => "becomes a replica".to_owned(),
        });
    }

    for value in step.removed("log") {
        step.announce(format!("erases {value}"));
    }
    for value in step.added("log") {
        step.say(format!("stores {value}"));
    }

    if step.changed("answer").is_some() {
        match &*node.answer.borrow() {
            Answer::Saved(value) => step.announce(format!("reports that {value} is saved")),
            error @ Answer::Failed(_) => step.announce(format!("answers with {error}")),
            Answer::NotAsked | Answer::Waiting | Answer::Promoted => {}
        }
    }
}
