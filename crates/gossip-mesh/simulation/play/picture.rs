//! What each member thinks of each member.

use stories::picture::{Item, Mark, Opinion, Part, Picture, Shape, Viewpoint};

use crate::simulation::node::{Node, TICK_TIMER};
use crate::{Member, MemberState};

/// The table has a cell for each pair of members, and the graded simulations have up to 64 members.
const MAX_TABLE_MEMBERS: usize = 9;

fn opinion(member: &Member, observer: &str) -> (Opinion, Item) {
    let (opinion, word) = match member.state {
        MemberState::Alive => (Opinion::Alive, "alive"),
        MemberState::Suspect => (Opinion::Suspect, "suspect"),
        MemberState::Dead => (Opinion::Dead, "dead"),
        MemberState::Left => (Opinion::Dead, "left"),
    };
    let accuses_itself = member.id.0 == observer && opinion != Opinion::Alive;
    let item = Item::new(word).note(format!("@{}", member.incarnation));
    (opinion, item.mark_if(accuses_itself, Mark::Wrong))
}

pub(super) fn of(node: &Node, at: Viewpoint<'_>) -> Picture {
    let members = node.gossip.all_members();
    let named = |name: &str| members.iter().find(|member| member.id.0 == name);
    let role = named(at.name()).map(|own| format!("incarnation {}", own.incarnation));
    let picture = Picture::new(Shape::Server, role.unwrap_or_default()).timer(TICK_TIMER);
    if at.names.len() > MAX_TABLE_MEMBERS {
        return picture;
    }

    let opinions = at
        .names
        .iter()
        .map(|name| Some(opinion(named(name)?, at.name())));
    picture.with(Part::opinions("What each member believes", opinions))
}
