// One side of the comparison of counts: `api` is the reference or the submission.

use api::{PbftMessage, ViewChangeManager, accepted_result};
use testbed::{Side, View};

use super::Call;

pub(super) struct Counts {
    manager: ViewChangeManager,
    view: u64,
}

impl Default for Counts {
    fn default() -> Self {
        Self {
            manager: ViewChangeManager::new(3),
            view: 0,
        }
    }
}

impl Side<Call> for Counts {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match *call {
            Call::RequestView(new_view, id) => {
                self.manager.request_view_change(new_view, id);
                if new_view <= self.view {
                    // The manager may forget who asks for a view that it can no longer enter.
                    return;
                }
                let is_complete = self.manager.is_view_change_complete(new_view);
                let rule = "A view change is complete when a quorum, which is 3 here, has asked \
                            for that view. Each replica counts once. (1.3)";
                view.equal(
                    format!("`is_view_change_complete({new_view})`"),
                    is_complete,
                    rule,
                );
            }
            Call::CompleteView(new_view) => {
                let is_entered = self.manager.complete_view_change(new_view);
                if is_entered {
                    self.view = new_view;
                }
                let rule = "The manager enters a view only if both of these hold: the view is \
                            later than the current view, and a quorum has asked for it. A quorum \
                            is 3 replicas here. (1.3)";
                view.equal(
                    format!("`complete_view_change({new_view})`"),
                    is_entered,
                    rule,
                );
            }
            Call::Replies(total_nodes, ref replies) => {
                let request = PbftMessage::Request {
                    client_id: 1,
                    operation: b"op".to_vec(),
                    timestamp: 1,
                };
                let reply = |&(replica_id, result, timestamp, is_own)| PbftMessage::Reply {
                    view: replica_id % 2,
                    timestamp,
                    client_id: if is_own { 1 } else { 2 },
                    replica_id,
                    result: vec![1; usize::from(result)],
                };
                let replies: Vec<PbftMessage> = replies.iter().map(reply).collect();
                let result = accepted_result(&request, &replies, total_nodes);
                let rule = "A client accepts a result when f + 1 replicas have sent it with the \
                            request's `client_id` and `timestamp`. Each replica counts once, and \
                            an id outside the group does not count. (1.3)";
                view.equal(
                    format!("`accepted_result` of {total_nodes} replicas"),
                    result,
                    rule,
                );
            }
        }
    }
}
