//! Creates the member m1, gives it inputs, and reads its list.

use std::collections::HashSet;

use super::model::driver::Runs;
pub(super) use super::model::names::claim;
use super::sent_actions::pings;
use super::simulation::names::{address, id, record, word};
use crate::MemberState::Alive;
use crate::{
    GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberSelector,
    MemberState, MemberUpdate,
};

/// The size of a large cluster. It is below `MANY`, since each call may go through all members.
pub(super) const LARGE: u16 = 1_100;

/// More ticks than any order of probes needs to reach a member of a small cluster.
pub(super) const MAX_TICKS_UNTIL_PING: usize = 300;

/// The random runs for a check of `model`. Their seeds are derived from `name`.
pub(super) fn runs(name: &str) -> Runs {
    Runs {
        seed: testbed::Random::of(name).next(),
        observer: None,
        uses_selectors: false,
        sets_metadata: false,
    }
}

/// Like `runs`, but m1 also changes its metadata.
pub(super) fn runs_with_metadata(name: &str) -> Runs {
    Runs {
        sets_metadata: true,
        ..runs(name)
    }
}

/// Creates m1, which knows no other member.
pub(super) fn alone(config: GossipConfig) -> GossipProtocol {
    GossipProtocol::new(id(1), address(1), config)
}

/// Creates m1 in a cluster of `size` members, which are all `Alive@0`.
pub(super) fn member_of(size: u16, config: GossipConfig) -> GossipProtocol {
    let mut node = alone(config);
    introduce(&mut node, size);
    node
}

/// Creates m1 with the default configuration, in a cluster of `size` members.
pub(super) fn member(size: u16) -> GossipProtocol {
    member_of(size, GossipConfig::default())
}

/// Creates m1 in a cluster of `size` members, with a selector that always makes this `proposal`.
pub(super) fn member_with_selector(
    size: u16,
    config: GossipConfig,
    proposal: &[u16],
) -> GossipProtocol {
    let selector = FixedSelector(proposal.iter().copied().map(id).collect());
    let mut node = GossipProtocol::with_selector(id(1), address(1), config, Box::new(selector));
    introduce(&mut node, size);
    node
}

/// A selector that always proposes the same members.
struct FixedSelector(Vec<MemberId>);

impl MemberSelector for FixedSelector {
    fn select_random(&self, _: &HashSet<MemberId>, count: usize) -> Vec<MemberId> {
        self.0.iter().take(count).cloned().collect()
    }
}

/// Gives `node` a list in which all of 1 to `size` but itself are alive at incarnation 0.
pub(super) fn introduce(node: &mut GossipProtocol, size: u16) {
    let own = node.all_members().first().map(|me| me.id.clone());
    let others = (1..=size).filter(|&n| Some(id(n)) != own);
    let members = others.map(|n| record(n, Alive, 0)).collect();
    hear_list(node, members);
}

/// Delivers a `Gossip` from m2 with a single claim.
pub(super) fn hear(
    node: &mut GossipProtocol,
    about: u16,
    state: MemberState,
    incarnation: u64,
) -> Vec<GossipAction> {
    hear_gossip(node, vec![claim(about, state, incarnation)])
}

/// Delivers a `Gossip` from m2.
pub(super) fn hear_gossip(
    node: &mut GossipProtocol,
    updates: Vec<MemberUpdate>,
) -> Vec<GossipAction> {
    node.handle_message(address(2), GossipMessage::Gossip { updates })
}

/// Delivers a `Sync` from m2.
pub(super) fn hear_list(node: &mut GossipProtocol, members: Vec<Member>) -> Vec<GossipAction> {
    node.handle_message(address(2), GossipMessage::Sync { members })
}

/// Delivers the `Ack` of `target`. The `sender` is the target itself or a helper.
pub(super) fn hear_ack(
    node: &mut GossipProtocol,
    sender: u16,
    target: u16,
    seq: u64,
) -> Vec<GossipAction> {
    let from = id(target);
    node.handle_message(address(sender), GossipMessage::Ack { seq, from })
}

/// Describes the record that `node` has of member `n`, as in `Alive@0`.
pub(super) fn belief(node: &GossipProtocol, n: u16) -> String {
    show_status(status(node, n))
}

/// A member's state and incarnation, or `None` if it is not in the list.
pub(super) type Status = Option<(MemberState, u64)>;

pub(super) fn status(node: &GossipProtocol, n: u16) -> Status {
    let members = node.all_members();
    let member = members.iter().find(|member| member.id.0 == id(n).0)?;
    Some((member.state, member.incarnation))
}

pub(super) fn show_status(status: Status) -> String {
    match status {
        Some((state, incarnation)) => format!("{}@{incarnation}", word(state)),
        None => "not in the list".to_string(),
    }
}

/// Answers every `Ping` in `actions`.
pub(super) fn answer(node: &mut GossipProtocol, actions: &[GossipAction]) {
    for (target, seq) in pings(actions) {
        hear_ack(node, target, target, seq);
    }
}

/// Ticks and answers the `Ping`. Returns the tick's actions.
pub(super) fn tick_answered(node: &mut GossipProtocol) -> Vec<GossipAction> {
    let actions = node.tick();
    answer(node, &actions);
    actions
}

/// Ticks `count` times and answers each `Ping`. Returns the ticks' actions.
pub(super) fn ticks_answered(node: &mut GossipProtocol, count: usize) -> Vec<GossipAction> {
    (0..count).flat_map(|_| tick_answered(node)).collect()
}

/// Ticks up to `limit` times, until `target` is pinged, and answers all other `Ping`s. Returns the
/// actions of the last tick, and the `seq` of the unanswered `Ping`.
#[track_caller]
pub(super) fn tick_until_ping_of(
    node: &mut GossipProtocol,
    target: u16,
    limit: usize,
) -> (Vec<GossipAction>, u64) {
    for _ in 0..limit {
        let actions = node.tick();
        match pings(&actions).first() {
            Some(&(pinged, seq)) if pinged == target => return (actions, seq),
            _ => answer(node, &actions),
        }
    }
    let message = format!(
        "m1 did not ping m{target} in {limit} ticks, although it must ping all live members in \
         turn (1.4)"
    );
    panic!("{}", testbed::no_progress(message));
}

/// Leaves the next probe of `target` unanswered. Returns the actions of its two timers.
#[track_caller]
pub(super) fn fail_probe(node: &mut GossipProtocol, target: u16) -> Vec<GossipAction> {
    tick_until_ping_of(node, target, MAX_TICKS_UNTIL_PING);
    fire_probe_timers(node, target)
}

/// Fires the direct and then the indirect timeout of a probe.
pub(super) fn fire_probe_timers(node: &mut GossipProtocol, target: u16) -> Vec<GossipAction> {
    let mut actions = node.handle_timer(&format!("probe_timeout_m{target}"));
    actions.extend(node.handle_timer(&format!("indirect_timeout_m{target}")));
    actions
}
