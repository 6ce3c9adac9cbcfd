//! The proposers above the acceptors, and every promise and vote of the acceptors, round by round.

use paxos_engine::{ProposalNumber, Value};
use stories::picture::{Ballot, Item, Mark, Part, Picture, Shape, Viewpoint};

use super::count_proposers;
use super::node::Node;
use super::wire::{number_text, value_text};

fn value(value: &Value) -> Item {
    Item::value(value_text(value))
}

fn proposal((number, proposed): &(ProposalNumber, Value)) -> Item {
    value(proposed).note(number_text(*number))
}

pub(super) fn of(node: &Node, at: Viewpoint<'_>) -> Picture {
    let proposers = count_proposers(at.names);
    match node {
        Node::Proposer(node) => {
            let learned = node.learned();
            let learned = learned.map(|it| value(&it).mark(Mark::Good).note("learned"));
            let sent = node.sent.as_ref().map(proposal);
            let wanted = node.wanted.as_ref();
            let wanted = wanted.map(|it| proposal(it).mark(Mark::Tentative));
            Picture::new(Shape::Server, "proposer")
                .tier(0)
                .links(at.ids().skip(proposers))
                .holds(learned.or(sent).or(wanted))
        }
        Node::Acceptor(acceptor, past) => {
            let ballots = past.0.iter().map(|(number, vote)| {
                Ballot::new((number.round, number.proposer_id), vote.as_ref().map(value))
            });
            let quorum = (at.names.len() - proposers) / 2 + 1;
            let title = "Promised and accepted, by (round, proposer)";
            Picture::new(Shape::Store, "acceptor")
                .tier(1)
                .links(at.ids().take(proposers))
                .holds(acceptor.accepted().as_ref().map(proposal))
                .with(Part::ballots(title, quorum, ballots))
        }
    }
}
