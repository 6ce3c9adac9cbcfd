//! What a member's step means: elections, copies of entries, and commits.

use stories::{Step, and_list, with_letters};
use testbed::NodeId;

use crate::simulation::node::{Node, Wire};
use crate::simulation::properties::{
    ELECTION_SAFETY, LEADER_COMPLETENESS, LOG_MATCHING, STATE_MACHINE_SAFETY,
};
use crate::{AppendEntriesRequest, AppendEntriesResponse, LogEntry, RaftState, RequestVoteRequest};

pub(super) const BACKGROUND: &str = "Raft keeps the same list of commands, the log, on every member. Each member keeps its \
    own term number. When a member has not heard the leader's heartbeat for a while, it raises its term and stands for \
    election. Each log entry has a position (its index) and the term in which it was written. The leader copies its log to \
    the other members, its followers, which overwrite entries that differ from the leader's. Once a majority stores a new \
    entry, the leader commits it, and it must never be lost. A log is behind another if its last entry has an earlier \
    term, or if those terms are equal and the log is shorter.";

pub(super) const HARMS: &[(&str, &str)] = &[
    (
        ELECTION_SAFETY.name,
        "One term had two leaders, which could have given conflicting orders.",
    ),
    (
        LOG_MATCHING.name,
        "Two logs that should be copies of each other differ.",
    ),
    (LEADER_COMPLETENESS.name, "A committed command was lost."),
    (
        STATE_MACHINE_SAFETY.name,
        "The members disagree about which commands were carried out.",
    ),
];

pub(super) fn of(node: &Node, step: &mut Step<'_, Node>) {
    let (state, term) = (node.raft.state(), node.raft.current_term());
    let has_new_term = step.changed("term").is_some();
    let has_stepped_down = step.before("role") == "Leader" && state != RaftState::Leader;
    if has_stepped_down && has_new_term {
        step.announce(format!("steps down as leader on learning of term {term}"));
    }
    match step.received {
        Some((candidate, Wire::Vote(request))) => vote(node, candidate, request, step),
        Some((_, Wire::Voted(response))) if response.vote_granted => count_votes(node, step),
        Some((leader, Wire::Append(request))) => follow(node, leader, request, step),
        Some((follower, Wire::Appended(response))) if state == RaftState::Leader => {
            take_answer(node, follower, response, step);
        }
        Some(_) if has_new_term && step.before("role") != "Leader" => {
            step.say(format!("moves on to term {term} as a follower"));
        }
        Some(_) => {}
        None if !step.input.is_empty() => step.say(match node.raft.log().last() {
            Some(entry) if step.changed("log").is_some() => {
                format!(
                    "adds {} to its own log, as the leader of term {term}",
                    commands([entry])
                )
            }
            _ => "does not take the command".to_owned(),
        }),
        None if has_new_term => stand(node, step),
        None if state == RaftState::Leader => lead(term, step),
        None => {}
    }
    if has_stepped_down && !has_new_term {
        step.announce("steps down as leader");
    }
    commit(node, step);
}

fn commands<'a>(entries: impl IntoIterator<Item = &'a LogEntry<u32>>) -> String {
    with_letters(and_list(entries.into_iter().map(|entry| entry.command)))
}

fn holds(node: &Node, entry: &LogEntry<u32>) -> bool {
    let mut log = node.raft.log().iter();
    log.any(|it| (it.index, it.term, it.command) == (entry.index, entry.term, entry.command))
}

fn stand(node: &Node, step: &mut Step<'_, Node>) {
    let term = node.raft.current_term();
    let in_state = |state, wanted: u64| {
        let nodes = step.nodes().filter(|(_, it)| it.raft.state() == state);
        Vec::from_iter(
            nodes.filter_map(|(id, it)| (it.raft.current_term() == wanted).then_some(id)),
        )
    };
    let last = term.saturating_sub(1);
    let had_leader = !in_state(RaftState::Leader, last).is_empty();
    let (mut losers, mut rivals) = (
        in_state(RaftState::Candidate, last),
        in_state(RaftState::Candidate, term),
    );
    losers.extend((step.before("role") == "Candidate").then_some(step.id));
    losers.sort_unstable();
    rivals.retain(|id| *id != step.id);
    if losers.len() > 1 && !had_leader && rivals.is_empty() {
        let losers = step.titles(losers);
        step.announce(format!(
            "gives up on term {last}, in which {losers} split the vote so that none won"
        ));
    }
    if rivals.is_empty() {
        step.announce(format!("starts an election for term {term}"));
    } else {
        let rivals = step.titles(rivals);
        step.announce(format!(
            "also asks for votes in term {term}, in competition with {rivals}"
        ));
    }
    step.say("votes for itself");
}

fn vote(node: &Node, id: NodeId, request: &RequestVoteRequest, step: &mut Step<'_, Node>) {
    let is_granted = matches!(step.sent.first(), Some((_, Wire::Voted(it))) if it.vote_granted);
    let (candidate, term, log) = (step.title(id), request.term, node.raft.log());
    let other = step.nodes().find(|(it, _)| *it == id);
    let lacking = commands(
        log.iter()
            .filter(|entry| other.is_some_and(|(_, it)| !holds(it, entry))),
    );
    let has_later_entry = log
        .last()
        .is_some_and(|last| last.term < request.last_log_term);
    step.say(match (is_granted, lacking.as_str()) {
        (true, "") => format!("votes for {candidate} in term {term}"),
        (true, _) if has_later_entry => format!(
            "votes for {candidate} in term {term}, because that candidate's last entry has the later term, even though it lacks {lacking}"
        ),
        (true, _) => format!("votes for {candidate} in term {term}, although that candidate lacks {lacking}"),
        _ if term < node.raft.current_term() => format!("refuses to vote for {candidate}, whose term {term} is over"),
        (false, "") if step.changed("term").is_none() => format!("refuses to vote for {candidate}, having already voted in term {term}"),
        (false, "") => format!("refuses to vote for {candidate} in term {term}"),
        (false, _) => format!("refuses to vote for {candidate}, which lacks {lacking}"),
    });
}

fn count_votes(node: &Node, step: &mut Step<'_, Node>) {
    let term = node.raft.current_term();
    let granted = node.votes.iter().filter(|(_, latest)| **latest == term);
    let mut voters = vec!["itself".to_owned()];
    voters.extend(granted.map(|(id, _)| step.title(*id)));
    let share = format!("{} of {} votes", voters.len(), step.node_count());
    if node.raft.state() == RaftState::Leader && step.changed("role").is_some() {
        step.announce(format!(
            "wins the election for term {term} with {share}, from {}",
            and_list(voters)
        ));
    } else if node.raft.state() == RaftState::Candidate {
        step.say_progress(format!("does not win yet, with only {share}"));
    }
}

/// Returns the commands in the longest `AppendEntries` that the member has sent, if it has sent any, and who gets them.
fn sent_commands(step: &Step<'_, Node>) -> Option<(String, Vec<NodeId>)> {
    let sent = step.sent.iter().filter_map(|(id, message)| match message {
        Wire::Append(request) => Some((*id, &request.entries)),
        _ => None,
    });
    let (_, longest) = sent.clone().max_by_key(|(_, entries)| entries.len())?;
    let receivers = sent.filter_map(|(id, entries)| (entries.len() == longest.len()).then_some(id));
    Some((commands(longest), receivers.collect()))
}

fn lead(term: u64, step: &mut Step<'_, Node>) {
    let Some((commands, receivers)) = sent_commands(step) else {
        return;
    };
    let sent = if commands.is_empty() {
        "a heartbeat without entries".to_owned()
    } else if receivers.len() == step.sent.len() {
        format!("{commands} to its followers")
    } else {
        format!("{commands} to {}", step.titles(receivers))
    };
    step.say(format!("sends {sent}, as the leader of term {term}"));
}

fn take_answer(
    node: &Node,
    id: NodeId,
    response: &AppendEntriesResponse,
    step: &mut Step<'_, Node>,
) {
    let follower = step.title(id);
    if response.success {
        let log = node.raft.log();
        let confirmed = response.conflict_index.unwrap_or(0) as usize;
        let mut phrase = match log.iter().take(confirmed).next_back() {
            Some(last) => format!("hears that {follower} stores {}", commands([last])),
            None => format!("hears {follower} answer an empty heartbeat"),
        };
        let waiting = commands(log.iter().skip(node.raft.commit_index() as usize));
        if !waiting.is_empty() {
            phrase += &format!(", but does not commit {waiting} yet");
        }
        step.say_progress(phrase);
    } else if let Some((commands, _)) = sent_commands(step).filter(|(it, _)| !it.is_empty()) {
        step.say(format!("sends {commands} to {follower}"));
    }
}

fn follow(node: &Node, id: NodeId, request: &AppendEntriesRequest<u32>, step: &mut Step<'_, Node>) {
    let is_success = matches!(step.sent.first(), Some((_, Wire::Appended(it))) if it.success);
    let (leader, term) = (step.title(id), node.raft.current_term());
    let carried = commands(&request.entries);
    let message = if carried.is_empty() {
        "heartbeat"
    } else {
        "message"
    };
    if request.term < term {
        let verb = if is_success { "obeys" } else { "refuses" };
        step.say(format!(
            "{verb} {leader}, whose term {} is older than its own term {term}",
            request.term
        ));
    } else if !is_success {
        let previous = (request.prev_log_index, request.prev_log_term);
        let mut entries = step.nodes().flat_map(|(_, it)| it.raft.log());
        let missing = entries.find(|entry| (entry.index, entry.term) == previous);
        let missing = missing.map_or_else(|| "an entry".to_owned(), |entry| commands([entry]));
        step.say(format!(
            "answers a {message} of {leader} by asking for {missing}, which it lacks"
        ));
    }
    // The table writes an entry as COMMAND(TERM).
    let [added, removed] = [step.added("log"), step.removed("log")]
        .map(|entries| and_list(entries.iter().filter_map(|entry| entry.split('(').next())));
    let end = request.prev_log_index as usize + request.entries.len();
    let kept = commands(node.raft.log().iter().skip(end));
    if is_success && !kept.is_empty() {
        step.say(format!("keeps {kept}"));
    }
    match (added.as_str(), removed.as_str()) {
        ("", "") if !is_success => {}
        ("", "") if carried.is_empty() => step.say(format!("answers the heartbeat of {leader}")),
        ("", "") => step.say(format!("confirms {carried} again")),
        (_, "") => step.say(format!("stores {added}")),
        ("", _) => step.announce(format!(
            "deletes {removed} from its log, only because the {message} of {leader} does not contain {removed}"
        )),
        _ => step.announce(format!(
            "replaces {removed} in its log with {added} from {leader}"
        )),
    }
}

fn commit(node: &Node, step: &mut Step<'_, Node>) {
    let applied = and_list(step.added("applied"));
    let last = node.applied.last().filter(|_| !applied.is_empty());
    let Some((index, _)) = last else { return };
    let entry = node.raft.log().iter().find(|entry| entry.index == *index);
    match entry.filter(|_| node.raft.state() == RaftState::Leader) {
        Some(entry) => {
            let copies = step.nodes().filter(|(_, it)| holds(it, entry)).count();
            let age = if entry.term < node.raft.current_term() {
                format!(" from the earlier term {}", entry.term)
            } else {
                String::new()
            };
            let (size, down) = (step.node_count(), step.node_count() - step.nodes().count());
            let count = if 2 * copies > size {
                format!(" with a copy in {copies} of {size} logs")
            } else if 2 * (copies + down) > size {
                // Members that are down may hold the other copies.
                String::new()
            } else {
                step.say(format!("wrongly believes that a majority stores {applied}"));
                format!(" with a copy in only {copies} of {size} logs")
            };
            step.announce(format!("commits {applied}{age}{count}"));
        }
        None => step.say(format!("learns of the commit of {applied}")),
    }
}
