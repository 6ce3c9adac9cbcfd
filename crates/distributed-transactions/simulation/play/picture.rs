//! The coordinator above its participants, and what each has done in the two phases.

use distributed_transactions::{
    ParticipantState, ParticipantVote, TransactionLog, TwoPCError, TwoPCPhase,
};
use stories::picture::{Item, Mark, Part, Picture, Shape};

use super::agency::{AGENCY, Agency};
use super::company::Company;
use super::node::Node;

const GREEN: u64 = 3;
const ORANGE: u64 = 2;
const YELLOW: u64 = 5;

fn yes(text: &str) -> Item {
    Item::new(text).colour(GREEN).mark(Mark::Good)
}

fn no(text: &str) -> Item {
    Item::new(text).colour(ORANGE).mark(Mark::Refused)
}

fn phases(first: Option<Item>, second: Option<Item>) -> Part {
    Part::slots("First the votes, then the outcome", [first, second])
}

fn agency(agency: &Agency) -> Picture {
    let mut question = None;
    let mut decision = None;
    for (_, phase) in agency.record.log.records() {
        match phase {
            TwoPCPhase::Prepare => question = Some(Item::new("prepare?").note("logged")),
            TwoPCPhase::Commit => decision = Some(yes("commit").note("logged")),
            TwoPCPhase::Abort => decision = Some(no("abort").note("logged")),
        }
    }
    let result = agency.record.result.as_ref().map(|result| match result {
        Ok(()) => yes("booked"),
        Err(TwoPCError::Aborted) => no("not booked"),
        Err(_) => Item::new("in doubt").mark(Mark::Tentative),
    });

    let has_finished = agency.all_confirmed == Some(true);
    let role = if has_finished {
        "coordinator, finished"
    } else {
        "coordinator"
    };
    let mut picture = Picture::new(Shape::Leader, role).tier(0);
    if agency.is_busy {
        picture = picture.timer("waiting");
    }
    picture.holds(result).with(phases(question, decision))
}

fn company(company: &Company) -> Picture {
    let state = company.participant.state();
    let outcome = match state {
        ParticipantState::Working => None,
        ParticipantState::Ready => Some(Item::new("waiting").colour(YELLOW).mark(Mark::Locked)),
        ParticipantState::Committed => Some(yes("committed")),
        ParticipantState::Aborted => Some(no("aborted")),
    };
    let vote = match company.vote {
        Some(ParticipantVote::VoteCommit) => Some(yes("votes yes")),
        Some(_) => Some(no("votes no")),
        // After a restart, the vote has to be inferred from the state.
        None => (state == ParticipantState::Ready).then(|| yes("votes yes")),
    };

    let role = if company.is_able {
        "participant"
    } else {
        "sold out"
    };
    Picture::new(Shape::Store, role)
        .tier(1)
        .links([AGENCY])
        .holds(outcome.clone())
        .with(phases(vote, outcome))
}

pub(super) fn of(node: &Node) -> Picture {
    match node {
        Node::Agency(it) => agency(it),
        Node::Company(it) => company(it),
    }
}
