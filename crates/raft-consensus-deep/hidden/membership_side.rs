// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeSet, HashSet};

use testbed::{Side, View};

use super::MembershipCall;
use api::{ConfigChange, MembershipManager};

const STARTS: &str = "A membership change starts only if no other change is in progress. The new \
    set of members must not be empty, and must differ from the current set. (1.9)";
const QUORUM: &str = "A quorum needs a majority of `current_config`. During a membership change, a \
    quorum also needs a majority of `pending_config`. (1.9)";
const COMMITTED: &str = "`committed_index` returns the highest index that a majority of \
    `current_config` has stored. During a membership change, a majority of `pending_config` must \
    have stored that index too. (1.9)";
const FIELDS: &str = "During a change, `joint_consensus` is true and `pending_config` holds the \
    new members. `commit_change` moves them to `current_config`, and ends the change. (1.9)";

fn sorted(ids: &HashSet<u64>) -> BTreeSet<u64> {
    ids.iter().copied().collect()
}

impl Side<MembershipCall> for MembershipManager {
    fn apply(&mut self, call: &MembershipCall, view: &mut View) {
        match call {
            MembershipCall::Add(id) => {
                let started = self.start_change(ConfigChange::AddServer(*id));
                view.equal("start_change()", started, STARTS);
            }
            MembershipCall::Remove(id) => {
                let started = self.start_change(ConfigChange::RemoveServer(*id));
                view.equal("start_change()", started, STARTS);
            }
            MembershipCall::Replace(members) => {
                let started = self.change_to(members.iter().copied().collect());
                view.equal("change_to()", started, STARTS);
            }
            MembershipCall::Commit => self.commit_change(),
            MembershipCall::Count { votes, matched } => {
                let votes = votes.iter().copied().collect();
                let name = format!(
                    "has_quorum() of the members {:?}",
                    sorted(&self.current_config)
                );
                view.equal(name, self.has_quorum(&votes), QUORUM);

                let matched = matched.iter().copied().collect();
                let name = format!(
                    "committed_index() of the members {:?}",
                    sorted(&self.current_config)
                );
                view.equal(name, self.committed_index(&matched), COMMITTED);
            }
        }

        view.equal("current_config", sorted(&self.current_config), FIELDS);
        view.equal(
            "pending_config",
            self.pending_config.as_ref().map(sorted),
            FIELDS,
        );
        view.equal("joint_consensus", self.joint_consensus, FIELDS);
    }
}
