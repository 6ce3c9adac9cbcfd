// This file is compiled twice: once with `api` as the reference, and once as the submission.

use api::{
    AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftConfig, RaftCore, RaftOutput,
    RequestVoteRequest, RequestVoteResponse,
};

use super::super::observed::{Append, Appended, Ask, Input, Member, Outputs, State, Topic, Vote};

/// A member whose commands are numbers.
pub(super) type Core = RaftCore<u32>;

impl Member for Core {
    fn new(node_id: u64, cluster: &[u64]) -> Self {
        RaftCore::new(RaftConfig {
            node_id,
            cluster: cluster.to_vec(),
            election_timeout_min: 150,
            election_timeout_max: 300,
            heartbeat_interval: 50,
        })
    }

    fn take(&mut self, input: &Input) -> Outputs {
        let mut outputs = Outputs::default();
        let actions = match input.clone() {
            Input::ElectionTimeout => self.on_election_timeout(),
            Input::HeartbeatTimeout => self.on_heartbeat_timeout(),
            Input::Propose(command) => {
                outputs.proposed = self.propose(command);
                Vec::new()
            }
            Input::RequestVote(Ask {
                term,
                candidate,
                last,
            }) => {
                let (answer, actions) = self.handle_request_vote(RequestVoteRequest {
                    term,
                    candidate_id: candidate,
                    last_log_index: last.0,
                    last_log_term: last.1,
                });
                outputs.vote = Some(Vote {
                    term: answer.term,
                    granted: answer.vote_granted,
                });
                actions
            }
            Input::VoteOf(from, Vote { term, granted }) => {
                let answer = RequestVoteResponse {
                    term,
                    vote_granted: granted,
                };
                self.handle_request_vote_response(from, answer)
            }
            Input::AppendEntries(Append {
                term,
                leader,
                prev,
                entries,
                commit,
            }) => {
                let entry = |(index, (term, command))| LogEntry {
                    term,
                    index,
                    command,
                };
                let (answer, actions) = self.handle_append_entries(AppendEntriesRequest {
                    term,
                    leader_id: leader,
                    prev_log_index: prev.0,
                    prev_log_term: prev.1,
                    entries: (prev.0 + 1..).zip(entries).map(entry).collect(),
                    leader_commit: commit,
                });
                outputs.appended = Some(Appended {
                    term: answer.term,
                    success: answer.success,
                    index: answer.conflict_index,
                    // `conflict_term` is meaningless in a success, so ignore it.
                    conflict_term: answer.conflict_term.filter(|_| !answer.success),
                });
                actions
            }
            Input::AnswerOf(
                from,
                Appended {
                    term,
                    success,
                    index,
                    conflict_term,
                },
            ) => {
                let answer = AppendEntriesResponse {
                    term,
                    success,
                    conflict_index: index,
                    conflict_term,
                };
                self.handle_append_entries_response(from, answer)
            }
        };
        for action in actions {
            match action {
                RaftOutput::SendRequestVote { target, request } => outputs.asks.push((
                    target,
                    Ask {
                        term: request.term,
                        candidate: request.candidate_id,
                        last: (request.last_log_index, request.last_log_term),
                    },
                )),
                RaftOutput::SendAppendEntries { target, request } => outputs.appends.push((
                    target,
                    Append {
                        term: request.term,
                        leader: request.leader_id,
                        prev: (request.prev_log_index, request.prev_log_term),
                        entries: request
                            .entries
                            .into_iter()
                            .map(|entry| (entry.term, entry.command))
                            .collect(),
                        commit: request.leader_commit,
                    },
                )),
                RaftOutput::ApplyCommands(entries) => {
                    outputs.applied.extend(
                        entries
                            .into_iter()
                            .map(|entry| (entry.index, entry.command)),
                    );
                }
                RaftOutput::ScheduleElectionTimeout(after) => outputs.election_timer = Some(after),
                RaftOutput::ScheduleHeartbeat(after) => outputs.heartbeat_timer = Some(after),
            }
        }
        // Messages to different members may be sent in any order.
        outputs.asks.sort();
        outputs.appends.sort();
        outputs
    }

    fn shows(&self) -> State {
        let log = self.log().iter();
        State {
            role: format!("{:?}", self.state()),
            term: self.current_term(),
            leader: None,
            log: log
                .map(|entry| (entry.index, entry.term, entry.command))
                .collect(),
            commit: self.commit_index(),
            committed: Vec::new(),
        }
    }

    fn shows_for(&self, topic: Topic) -> State {
        let mut state = self.shows();
        if topic == Topic::Roles {
            state.leader = self.leader_id();
        } else if topic == Topic::Commitment {
            let indexes = 1..=self.log().len() as u64 + 1;
            state.committed = indexes.filter(|&index| self.is_committed(index)).collect();
        }
        state
    }
}
