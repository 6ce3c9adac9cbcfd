//! The invariants that hold on any network. Whether crashes are noticed and news arrives depends on
//! the network, so the scenarios check it.

use std::collections::{HashMap, HashSet};

use testbed::{NodeId, World};

use super::sorted_members;
use crate::simulation::node::Node;
use crate::{Incarnation, Member, MemberId, MemberState};

pub(super) fn suspicion_before_death(world: &mut World<Node>) {
    let mut suspected = HashSet::new();
    let name = "a member gets a chance to refute before it is declared dead";
    world.invariant(name, move |world| {
        for (observer, node) in world.nodes() {
            for member in sorted_members(node) {
                let subject = (member.id.clone(), member.incarnation);
                if member.state == MemberState::Suspect {
                    suspected.insert(subject);
                } else if member.state == MemberState::Dead && !suspected.contains(&subject) {
                    return Err(format!(
                        "m{observer} has declared {} dead at incarnation {}, although no member \
                         has suspected that incarnation",
                        member.id.0, member.incarnation
                    ));
                }
            }
        }
        Ok(())
    });
}

pub(super) fn refutations_last(world: &mut World<Node>) {
    // Only the previous step is remembered, because a removed member may rejoin at any incarnation.
    let mut known: HashMap<(NodeId, MemberId), Incarnation> = HashMap::new();
    world.invariant("a refuted accusation stays refuted", move |world| {
        let before = std::mem::take(&mut known);
        for (observer, node) in world.nodes() {
            for Member {
                id,
                state,
                incarnation,
                ..
            } in sorted_members(node)
            {
                let key = (observer, id.clone());
                let earlier = before.get(&key).unwrap_or(&0);
                // An observer that restarts goes back to `Alive@0`, which accuses no member.
                if *state != MemberState::Alive && incarnation < earlier {
                    return Err(format!(
                        "m{observer} knew {} at incarnation {earlier}, but now believes an \
                         accusation against incarnation {incarnation}",
                        id.0
                    ));
                }
                known.insert(key, *incarnation);
            }
        }
        Ok(())
    });
}

pub(super) fn alive_in_own_list(world: &mut World<Node>) {
    world.invariant("a running member vouches for itself", |world| {
        for (number, node) in world.nodes() {
            let name = format!("m{number}");
            for member in node.gossip.all_members() {
                if member.id.0 == name && member.state != MemberState::Alive {
                    return Err(format!(
                        "{name} lists itself as {:?}, and no other member can clear it",
                        member.state
                    ));
                }
            }
        }
        Ok(())
    });
}
