//! What a step of the coordinator or a participant means for the transaction.

use distributed_transactions::{
    ParticipantState, ParticipantVote, TransactionLog, TwoPCError, TwoPCPhase,
};
use stories::Step;

use super::agency::Agency;
use super::message::Body;
use super::node::Node;

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        "a transaction has one outcome",
        "The journey was both booked and cancelled.",
    ),
    (
        "a commit needs every vote",
        "Only a part of the journey was booked.",
    ),
    (
        "recovery leaves no participant waiting",
        "A participant will wait forever.",
    ),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    match node {
        Node::Agency(agency) => {
            describe_log(agency, step);
            describe_messages(step);
            describe_results(agency, step);
        }
        Node::Company(company) => {
            describe_messages(step);
            describe_state(company.participant.state(), step);
        }
    }
}

fn describe_log(agency: &Agency, step: &mut Step<'_, Node>) {
    let records = agency.record.log.records();
    let first_new = records.len() - step.added("log").len();
    for (_, phase) in &records[first_new..] {
        match phase {
            TwoPCPhase::Prepare => step.say("notes the transaction in its log"),
            TwoPCPhase::Commit => step.announce("writes the decision to commit to its log"),
            TwoPCPhase::Abort => step.announce("writes the decision to abort to its log"),
        }
    }
}

fn describe_messages(step: &mut Step<'_, Node>) {
    let receivers = step.titles(step.sent.iter().map(|(to, _)| *to));
    match step.sent.first().map(|(_, message)| message.body) {
        Some(Body::Prepare) => step.announce(format!("asks {receivers} to vote")),
        Some(Body::Commit) => step.say(format!("tells {receivers} to commit")),
        Some(Body::Abort) => step.say(format!("tells {receivers} to abort")),
        Some(Body::Vote(ParticipantVote::VoteCommit)) => step.say("votes yes"),
        Some(Body::Vote(_)) => step.announce("votes no"),
        Some(Body::Confirmed) if step.changed("state").is_none() => {
            step.say("confirms the decision without any change")
        }
        Some(Body::Confirmed) | None => {}
    }
}

fn describe_state(state: ParticipantState, step: &mut Step<'_, Node>) {
    let is_idle = step.sent.is_empty() && step.received.is_none() && step.input.is_empty();
    match state {
        ParticipantState::Ready if is_idle => step.say("keeps waiting for the decision"),
        _ if step.changed("state").is_none() => {}
        ParticipantState::Committed => step.announce("commits"),
        ParticipantState::Aborted if step.received.is_none() => step.announce("aborts on its own"),
        ParticipantState::Aborted => step.announce("aborts"),
        _ => {}
    }
}

fn describe_results(agency: &Agency, step: &mut Step<'_, Node>) {
    if step.changed("execute").is_some() {
        step.announce(match agency.record.result {
            Some(Ok(())) => "tells the customer that the journey is booked",
            Some(Err(TwoPCError::Aborted)) => "tells the customer that the journey is cancelled",
            _ => "tells the customer that the outcome is not known yet",
        });
    }
    if step.changed("resume").is_some() {
        match agency.all_confirmed {
            Some(true) => step.announce("considers its recovery complete"),
            Some(false) => step.say("gives up for now, with confirmations missing"),
            None => {}
        }
    }
}
