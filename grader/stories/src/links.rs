//! The cut links of a cluster whose nodes reach each other without messages.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use testbed::NodeId;

/// Which links are cut. The player and the simulation share this value, and both may change it.
#[derive(Debug, Clone, Default)]
pub struct Links(Rc<RefCell<State>>);

#[derive(Debug, Default)]
struct State {
    /// The ends of each cut link, with the lower id first.
    cut: BTreeSet<(NodeId, NodeId)>,
    writes: usize,
}

impl Links {
    /// Whether nothing may pass between these two nodes, in either direction.
    #[must_use]
    pub fn is_cut(&self, one: NodeId, other: NodeId) -> bool {
        let link = (one.min(other), one.max(other));
        self.0.borrow().cut.contains(&link)
    }

    /// Cuts a link or heals it. A node always reaches itself.
    pub fn set_cut(&self, one: NodeId, other: NodeId, is_cut: bool) {
        let link = (one.min(other), one.max(other));
        let mut state = self.0.borrow_mut();
        state.writes += 1;
        if is_cut && one != other {
            state.cut.insert(link);
        } else {
            state.cut.remove(&link);
        }
    }

    /// Returns the cut links as pairs of node indices, which count from 0.
    pub(crate) fn cut_links(&self) -> BTreeSet<(usize, usize)> {
        let index = |id: NodeId| id as usize - 1;
        let cut = &self.0.borrow().cut;
        cut.iter()
            .map(|&(one, other)| (index(one), index(other)))
            .collect()
    }

    /// Returns how often [`Links::set_cut`] has been called.
    pub(crate) fn writes(&self) -> usize {
        self.0.borrow().writes
    }
}
