//! Why a node refuses its own folder or ignores a peer, and what the operator can do about it.

use std::path::Path;

use super::card::Card;

pub(super) const NO_PEER: &str = "is ignored, because it runs an earlier release or another \
    program; to upgrade, stop all nodes first, and otherwise check --peers";
pub(super) const OTHER_CLUSTER: &str = "belongs to another cluster, and is ignored; stop whichever \
    node is left over from an earlier cluster, or has the wrong --data-dir";
pub(super) const WRONG_PEER: &str =
    "on every node, --peers must list all other nodes in the order of their ids";

/// The reason why a node must not run with its folder.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Refusal {
    /// This peer has no seat for the empty folder.
    Emptied(usize),
    Replaced,
    OlderCopy,
    /// The node cannot tell whether it is left over, or the only one that still has its data.
    Outnumbered,
}

impl Refusal {
    /// The refusal that follows from what a node's peers have told it so far.
    pub(super) fn of(card: &Card) -> Option<Self> {
        if card.is_replaced() {
            Some(Self::Replaced)
        } else {
            card.is_older_copy.then_some(Self::OlderCopy)
        }
    }

    pub(super) fn explain(self, folder: &Path) -> String {
        let folder = folder.display();
        let explanation = match self {
            Self::Emptied(peer) => format!(
                "\
{folder} has none of this node's data, but node {peer} belongs to a cluster in which it may have had some
Check --data-dir, and the directory from which you have started the node.
If its data is really lost, add --rejoin, which refills this folder from the other nodes.
For a new cluster, stop all the old nodes first."
            ),
            Self::Replaced => format!(
                "\
{folder} is out of date, because this node has since rejoined its cluster with another folder
Start it with that folder. If that one is lost too, use an empty folder and --rejoin."
            ),
            Self::OlderCopy => format!(
                "\
{folder} is an older copy of this node's folder, because a peer has seen the node get further
Start it with its latest folder. If that one is lost, use an empty folder and --rejoin.
Putting newer files into this folder does not help.
If no other node has any data left, delete the .cluster file to go on from this copy."
            ),
            Self::Outnumbered => format!(
                "\
{folder}: this node belongs to another cluster than most of its peers, so it has stopped
If those peers were started with the wrong folders, this one may hold the last copy of the data.
Keep it. Stop those peers, and move their folders aside, with any writes that they have accepted.
Then start this node again, and the peers with their old folders, or with empty ones and --rejoin.
If it is the peers that have the right data, check --data-dir and --peers."
            ),
        };
        format!("{explanation}\nSee \"Recover a damaged node\" in crates/nodes/README.md.")
    }
}
