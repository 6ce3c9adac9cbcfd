//! Counts the votes that the correct replicas have sent in a state of `pbft_states`.

use super::cast::CORRECT;
use super::faulty::{NAMES, RequestIndex, VIEWS, ViewIndex, X, Y};
use super::pbft_steps::{Action, Votes};

/// Which of the [`CORRECT`] replicas is meant, counted from 0. This is not the replica's id.
pub(super) type ReplicaIndex = usize;

/// A set of correct replicas, with one bit for each.
#[derive(Clone, Copy, Default, PartialEq)]
struct VoterSet(u8);

impl VoterSet {
    fn insert(&mut self, replica: ReplicaIndex) {
        self.0 |= 1 << replica;
    }

    fn without(self, replica: ReplicaIndex) -> Self {
        Self(self.0 & !(1 << replica))
    }

    fn count(self) -> usize {
        self.0.count_ones() as usize
    }
}

/// The senders of one kind of vote, by view and request.
#[derive(Default, PartialEq)]
pub(super) struct Voters([[VoterSet; NAMES.len()]; VIEWS.len()]);

impl Voters {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    pub(super) fn count(&self, view: ViewIndex, request: RequestIndex) -> usize {
        self.0[view][request].count()
    }

    /// The votes that `replica` can receive from the other correct replicas.
    pub(super) fn seen_by(
        &self,
        replica: ReplicaIndex,
        view: ViewIndex,
        request: RequestIndex,
    ) -> Votes {
        let rival = if request == X { Y } else { X };
        let count = self.0[view][request].without(replica).count();
        let is_mixed = self.0[view][rival].without(replica).count() > 0;
        (count, is_mixed)
    }
}

#[derive(Default)]
pub(super) struct Tally {
    pub(super) prepares: Voters,
    pub(super) commits: Voters,
}

impl Tally {
    pub(super) fn of(histories: [&[Action]; CORRECT]) -> Self {
        let mut tally = Self::default();
        for (replica, history) in histories.into_iter().enumerate() {
            for &action in history {
                let voters = match action {
                    Action::Prepares(view, request) => &mut tally.prepares.0[view][request],
                    Action::Commits(view, request) => &mut tally.commits.0[view][request],
                    Action::Asks(..) | Action::Enters(_) => continue,
                };
                voters.insert(replica);
            }
        }
        tally
    }
}
