// This file is compiled twice: once with `api` as the reference, and once as the submission.

use testbed::{Side, View};

use super::{ElectionCall, term_of};
use api::{MembershipManager, RaftElection, RaftState, RequestVote, RequestVoteResponse};

const NEXT_TERM: &str = "`start_election` moves to the next term. The request that it returns \
    carries the new term and the member's own id. (1.4)";
const LAST_LOG: &str = "A candidate's request carries the index and term from the latest \
    `set_last_log`, or 0 and 0 if there has been none. (1.4)";
const OLDER_TERM: &str =
    "A member refuses its vote to a candidate whose term is older than its own. (1.4)";
const ONE_VOTE: &str = "A member votes for at most one candidate in a term, and a candidate has \
    voted for itself. (1.4)";
const UP_TO_DATE: &str = "A member that has not voted in this term grants its vote, unless the \
    candidate's log is behind. A log is behind if it ends in an older term, or in the same term at \
    a lower index. (1.4)";
const RESPONSE_TERM: &str =
    "A response carries the term that the member has after it has handled the request. (1.4)";
const WINNING_VOTE: &str = "`handle_vote_response` returns true only for the vote that completes a \
    quorum in the candidate's current term. (1.4)";

impl Side<ElectionCall> for RaftElection {
    fn apply(&mut self, call: &ElectionCall, view: &mut View) {
        let term_before = self.current_term;
        match *call {
            ElectionCall::New(size) => *self = Self::new(1, size),
            ElectionCall::LastLog { index, term } => self.set_last_log(index, term),
            // A real candidate never gets a new configuration while it is counting votes.
            ElectionCall::Members { .. } if self.state == RaftState::Candidate => {}
            ElectionCall::Members {
                ref current,
                ref new,
            } => {
                let mut members = MembershipManager::new(current.iter().copied().collect());
                members.joint_consensus = new.is_some();
                members.pending_config = new.as_ref().map(|new| new.iter().copied().collect());
                self.set_members(&members);
            }
            ElectionCall::Start => start_election(self, view),
            ElectionCall::Request {
                candidate,
                newer,
                last: (last_log_index, last_log_term),
            } => {
                let request = RequestVote {
                    term: term_of(self.current_term, newer),
                    candidate_id: candidate,
                    last_log_index,
                    last_log_term,
                };
                // The first election is in term 1.
                if request.term == 0 {
                    return;
                }
                request_vote(self, &request, view);
            }
            ElectionCall::Response {
                from,
                newer,
                granted,
            } => {
                let response = RequestVoteResponse {
                    term: term_of(self.current_term, newer),
                    vote_granted: granted,
                };
                let wins = self.handle_vote_response(from, &response);
                view.equal("handle_vote_response()", wins, WINNING_VOTE);
            }
        }
        compare_fields(self, call, term_before, view);
    }
}

fn start_election(election: &mut RaftElection, view: &mut View) {
    let request = election.start_election();
    let sent = (request.term, request.candidate_id);
    view.equal("term and candidate_id of the request", sent, NEXT_TERM);
    let last = (request.last_log_index, request.last_log_term);
    view.equal("last_log_index and last_log_term", last, LAST_LOG);
}

fn request_vote(election: &mut RaftElection, request: &RequestVote, view: &mut View) {
    let is_same_term = request.term == election.current_term;
    let is_repeated = is_same_term && election.voted_for == Some(request.candidate_id);
    let rule = if request.term < election.current_term {
        OLDER_TERM
    } else if is_same_term && election.voted_for.is_some() {
        ONE_VOTE
    } else {
        UP_TO_DATE
    };

    let response = election.handle_request_vote(request);
    if is_repeated {
        // The handout does not say whether a member repeats its vote.
        view.open("vote_granted");
    } else {
        view.equal("vote_granted", response.vote_granted, rule);
    }
    view.equal("the term of the answer", response.term, RESPONSE_TERM);
}

/// Compares the public fields. The last call decides which rule explains a different role.
fn compare_fields(election: &RaftElection, call: &ElectionCall, term_before: u64, view: &mut View) {
    let rule = match call {
        ElectionCall::Start => {
            "A member that starts an election becomes a candidate, and becomes the leader as soon \
             as the votes for it form a quorum. (1.4)"
        }
        ElectionCall::Request { .. } | ElectionCall::Response { .. }
            if election.current_term > term_before =>
        {
            "A member becomes a follower when a request or a response has a newer term than its \
             own. (1.4)"
        }
        ElectionCall::Request { .. } => {
            "A request for a vote leaves `state` unchanged, unless it has a newer term. (1.4)"
        }
        ElectionCall::Response { .. } => {
            "A candidate becomes the leader when a quorum has voted for it in its current term, \
             and not before. (1.4)"
        }
        _ => "A member starts as a follower. Only an election or a message changes `state`. (1.4)",
    };
    view.equal("state", election.state, rule);
    view.equal(
        "current_term",
        election.current_term,
        "`current_term` is the newest term that the member has seen in a message or started \
         itself. (1.4)",
    );
    view.equal(
        "voted_for",
        election.voted_for,
        "`voted_for` holds the member's vote in the current term, and a candidate votes for \
         itself. Only a newer term clears the vote. (1.4)",
    );
}
