// Former names, which the grader adds to this module for older overlays.

use std::collections::HashMap;

use testbed::{Random, check_eq};

use self::one_member::{
    LARGE, Status, alone, answer, belief, claim, fail_probe, hear as hears, introduce, member,
    member_of, show_status, status, tick_answered, tick_until_ping_of, ticks_answered,
};
use self::sent_actions::{
    changes, describe_actions as lines, gossips, pings, sends, sent_updates as told, sync_requests,
    timer_names, timers, times_sent as times_told,
};
use self::simulation::names::{address, id, record, short, show, word};
use crate::MemberState::Alive;
use crate::{GossipAction, GossipConfig, GossipMessage, GossipProtocol, MemberState, MemberUpdate};

fn acks(actions: &[GossipAction]) -> Vec<(u16, u64, String)> {
    let acks = sent_actions::acks(actions).into_iter();
    acks.map(|ack| (ack.to, ack.seq, ack.from)).collect()
}

impl model::events::Transition {
    /// Whether a `MembershipChange` says that member `n` now has this state.
    fn reports(&self, n: u16, state: MemberState) -> bool {
        self.actions.iter().any(|action| match action {
            GossipAction::MembershipChange {
                member, new_state, ..
            } => model::names::number_of(member) == n && *new_state == state,
            _ => false,
        })
    }
}
