//! Checks that deltas stay small, whatever has happened to a large state before.

use testbed::check;

use super::explore::ALL;
use super::key_nodes::{ask, catch_up, count_changes, set, set_keys, snapshot, start};
use super::poll::{attempt, now};
use crate::ChitchatCluster;

/// The size from which a delta counts as repeating the state. A few needless changes do not.
const TOO_MANY_CHANGES: usize = 100;
const KEYS: usize = 200;

/// An owner, a relay that copies its keys, and a copy of that copy.
struct Chain {
    owner: ChitchatCluster,
    relay: ChitchatCluster,
    copy: ChitchatCluster,
    /// How the nodes got their state, for failure messages.
    history: &'static str,
}

pub(super) fn after_catching_up() {
    let chain = Chain::new(1_000, "a set 1,000 keys, and b and c copied them");
    chain.spread();
    chain.check_each_kind_of_change();
}

pub(super) fn after_merging() {
    let chain = Chain::new(KEYS, "a set 200 keys, and b and c merged them");
    attempt(chain.relay.merge(&snapshot(&chain.owner)));
    attempt(chain.copy.merge(&snapshot(&chain.relay)));
    chain.spread();
    chain.check_each_kind_of_change();
}

pub(super) fn after_a_restart() {
    let mut chain = Chain::new(KEYS, "a restarted with 200 keys, and b and c copied them");
    chain.spread();
    chain.owner = ChitchatCluster::with_generation("a".into(), 2);
    set_keys(&chain.owner, KEYS);
    chain.spread();
    chain.check_each_kind_of_change();
}

pub(super) fn after_a_reset() {
    let chain = Chain::new(KEYS, "a set 200 keys, and b and c have completed a reset");
    chain.spread();
    now(chain.owner.delete("key 9", 0));
    attempt(chain.owner.purge(1));
    chain.spread();
    chain.check_each_kind_of_change();
}

impl Chain {
    fn new(keys: usize, history: &'static str) -> Self {
        let [owner, relay, copy] = ["a", "b", "c"].map(start);
        set_keys(&owner, keys);
        Self {
            owner,
            relay,
            copy,
            history,
        }
    }

    fn spread(&self) {
        catch_up(&self.relay, &self.owner, ALL);
        catch_up(&self.copy, &self.relay, ALL);
    }

    /// The copies get each tombstone before it is purged, so they never need a reset.
    fn check_each_kind_of_change(&self) {
        let owner = &self.owner;
        self.check_spreading("changed nothing");
        set(owner, "port", "81");
        self.check_spreading("set a new key");

        // The second pass begins with a `purged` that is not 0.
        for time in [10, 20] {
            now(owner.delete("key 0", time));
            self.check_spreading("deleted a key");
            attempt(owner.purge(time + 1));
            self.check_spreading("purged a tombstone that all copies have");
            set(owner, "key 0", "back");
            self.check_spreading("set a purged key again");
        }

        now(owner.delete("key 1", 30));
        self.check_spreading("deleted a key");
        for _ in 0..20 {
            set(owner, "key 2", "busy");
        }
        self.check_spreading("overwritten one key 20 times");
        set(owner, "port", "82");
        attempt(owner.purge(31));
        self.check_spreading("set a key, and purged a tombstone that all copies have");
        attempt(owner.purge(32));
        self.check_spreading("called `purge` without any tombstone");
    }

    /// Spreads the owner's last change. The senders are ahead of the receiver, behind it, or level.
    fn check_spreading(&self, change: &str) {
        let Self {
            owner,
            relay,
            copy,
            history,
        } = self;
        for (node, peer) in [(relay, owner), (relay, copy), (copy, relay), (copy, owner)] {
            let mut delta = ask(node, peer, ALL);
            delta.retain(|part| part.id == owner.node_id);
            let changes = count_changes(&delta);
            check(
                changes < TOO_MANY_CHANGES,
                &format!(
                    "the number of changes that {} sends to {} after a has {change} (earlier, \
                     {history})",
                    peer.node_id, node.node_id
                ),
                &changes,
                "at most 1, because a copy that needs no reset gets only the changes that are \
                 newer than its digest (1.3, 1.4)",
            );
            now(node.apply(delta));
        }
    }
}
