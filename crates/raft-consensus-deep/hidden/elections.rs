//! Criterion "elections": who gets a vote, when an election starts, and how terms change roles.

use testbed::{check, check_eq};

use super::changes::led_by_1;
use super::election_calls::election_calls;
use super::finished::has_snapshots;
use super::labels::label;
use super::reference;
use super::rules::expect_ok;
use crate::{
    AppendEntries, AppendEntriesResponse, Disk, Effect, InstallSnapshot, LogEntry,
    MembershipManager, Message, RaftElection, RaftMember, RaftState, RequestVote,
    RequestVoteResponse, Snapshot, Write,
};

pub(super) fn follower_of_term_5(id: u64) -> RaftMember {
    RaftMember::start(
        id,
        Disk {
            current_term: 5,
            ..Disk::new([id, 2, 3].into())
        },
    )
}

fn heartbeat(term: u64, leader_id: u64) -> Message {
    Message::AppendEntries(AppendEntries {
        term,
        leader_id,
        prev_log_index: 0,
        prev_log_term: 0,
        entries: Vec::new(),
        leader_commit: 0,
    })
}

/// Returns three messages from server 2 as the leader: a heartbeat, a heartbeat that does not fit
/// the log, and a snapshot with empty data.
pub(super) fn from_leader(term: u64) -> [Message; 3] {
    let unfit = AppendEntries {
        term,
        leader_id: 2,
        prev_log_index: 20,
        prev_log_term: term,
        entries: Vec::new(),
        leader_commit: 0,
    };
    let snapshot = Snapshot {
        last_included_index: 9,
        last_included_term: term,
        data: Vec::new(),
    };
    let members = MembershipManager::new([1, 2, 3].into());
    [
        heartbeat(term, 2),
        Message::AppendEntries(unfit),
        Message::InstallSnapshot(InstallSnapshot {
            term,
            leader_id: 2,
            snapshot,
            members,
        }),
    ]
}

/// Returns the messages [`from_leader`], without the snapshot if the submission has none yet.
fn understood_from_leader(term: u64) -> Vec<Message> {
    let mut messages = Vec::from(from_leader(term));
    if !has_snapshots() {
        messages.retain(|message| !matches!(message, Message::InstallSnapshot(_)));
    }
    messages
}

/// Builds the request of a candidate whose log is ahead of every voter's.
pub(super) fn vote_request(term: u64, candidate_id: u64) -> Message {
    Message::RequestVote(RequestVote {
        term,
        candidate_id,
        last_log_index: 30,
        last_log_term: term - 1,
    })
}

/// Whether the member grants its vote, if it answers.
pub(super) fn granted(effects: &[Effect]) -> Option<bool> {
    effects.iter().find_map(|effect| match effect {
        Effect::Send {
            message: Message::RequestVoteResponse(response),
            ..
        } => Some(response.vote_granted),
        _ => None,
    })
}

#[test]
fn elections_agree_with_the_reference() {
    testbed::compare(
        "elections",
        700,
        || election_calls(false),
        |calls| {
            let mut expected = reference::RaftElection::new(1, 3);
            testbed::lockstep(calls, &mut expected, &mut RaftElection::new(1, 3))
        },
    );
}

#[test]
fn a_vote_counts_only_in_its_term() {
    let mut candidate = RaftElection::new(1, 3);
    candidate.start_election();
    candidate.start_election();
    let vote = |term| RequestVoteResponse {
        term,
        vote_granted: true,
    };
    let rule = "A candidate counts only the votes of its current term. A member that voted for it \
        in an earlier term may now vote for another candidate. (1.4)";

    candidate.handle_vote_response(2, &vote(1));
    let action = "the role of a candidate of term 2, in a cluster of 3, after a vote of term 1";
    check_eq(action, candidate.state, RaftState::Candidate, rule);

    candidate.handle_vote_response(2, &vote(2));
    check_eq(
        &testbed::no_progress(
            "the role of a candidate of term 2, in a cluster of 3, after a vote of term 2",
        ),
        candidate.state,
        RaftState::Leader,
        rule,
    );
}

#[test]
fn a_log_that_is_behind_gets_no_vote() {
    // `last` is the index and the term of the candidate's last entry.
    for (last, granted) in [
        ((9, 3), false),
        ((2, 4), false),
        ((3, 4), true),
        ((1, 5), true),
    ] {
        let (last_log_index, last_log_term) = last;
        let mut voter = RaftElection::new(1, 3);
        voter.set_last_log(3, 4);
        let response = voter.handle_request_vote(&RequestVote {
            term: 6,
            candidate_id: 2,
            last_log_index,
            last_log_term,
        });
        let action = format!(
            "vote_granted of a voter with 3 entries, the last one of term 4, for a candidate whose \
             last index and term are {last:?}"
        );
        let rule = "A member votes only for a candidate whose log is not behind the member's log. \
            A log is behind if its last entry has an older term. If the last terms are equal, the \
            shorter log is behind. (1.4)";
        // To refuse a vote breaks no guarantee.
        let action = testbed::no_progress_if(granted, action);
        check_eq(&action, response.vote_granted, granted, rule);
    }
}

#[test]
fn a_refused_vote_does_not_put_off_an_election() {
    let mut disk = Disk::new([1, 2, 3].into());
    disk.current_term = 1;
    disk.entries.push(LogEntry {
        term: 1,
        index: 1,
        command: Vec::new(),
    });
    let mut member = RaftMember::start(1, disk);
    for _ in 0..8 {
        for _ in 0..5 {
            member.tick();
        }
        let request = RequestVote {
            term: 1,
            candidate_id: 2,
            last_log_index: 0,
            last_log_term: 0,
        };
        let effects = member.receive(2, Message::RequestVote(request));
        let action = "a member with an entry is asked for its vote by a server without entries: \
            vote_granted";
        let rule = "A member must compare the candidate's log with its own current log, and refuse \
            the vote if the candidate's is behind. (1.4)";
        check_eq(action, granted(&effects).unwrap_or(false), false, rule);
    }
    let action = "the role of a member after 400 ms, in which a server without entries has asked \
        it for its vote every 50 ms";
    let rule = "A member that hears from no leader and grants no vote starts an election after 150 \
        to 300 ms. A refused vote does not restart that timeout. (1.3)";
    check_eq(action, member.state(), RaftState::Candidate, rule);

    member.receive(3, heartbeat(member.current_term(), 3));
    let action = "the role of a candidate after a message from the leader of its term";
    let rule = "A candidate that hears from the leader of its own term becomes a follower. (1.4)";
    check_eq(action, member.state(), RaftState::Follower, rule);
}

#[test]
fn the_leader_of_an_earlier_term_keeps_no_vote_back() {
    let mut member = RaftMember::start(1, Disk::new([1, 2, 3].into()));
    member.receive(2, heartbeat(1, 2));
    // The late answer to an earlier election: term 2 has begun.
    let answer = RequestVoteResponse {
        term: 2,
        vote_granted: false,
    };
    member.receive(3, Message::RequestVoteResponse(answer));
    let request = RequestVote {
        term: 2,
        candidate_id: 3,
        last_log_index: 0,
        last_log_term: 0,
    };
    let effects = member.receive(3, Message::RequestVote(request));

    let action = "a member hears from the leader of term 1, gets a refused vote of term 2, and is \
        asked for its vote in term 2: vote_granted, if it answers";
    let rule = "A member that adopts a newer term forgets the leader of the old term, so it must \
        answer requests for votes again. (1.11, 1.12)";
    check_eq(action, granted(&effects), Some(true), rule);
}

/// Ticks until the next election, and checks their number. `stale` arrives before each tick.
fn election_timeout(member: &mut RaftMember, since: &str, stale: Option<&Message>) -> Option<u32> {
    let term = member.current_term();
    let mut ticks = None;
    for tick in 1..100 {
        if let Some(message) = stale {
            member.receive(2, message.clone());
        }
        member.tick();
        if member.current_term() > term {
            ticks = Some(tick);
            break;
        }
    }

    let action = format!("the number of ticks until a member starts an election, {since}");
    check(
        matches!(ticks, Some(15..=31)),
        &action,
        &ticks,
        "15 to 31 ticks, because an election timeout is 150 to 300 ms and a tick is 10 ms (1.3)",
    );
    ticks
}

#[test]
fn an_election_starts_150_to_300_ms_after_the_last_leader_or_vote() {
    timeouts_differ_between_members_and_terms();
    only_a_current_leader_or_a_vote_restarts_the_timeout();
    timeouts_are_in_range_in_many_terms();
}

/// A timeout that is one tick short shows only in the few terms that get the shortest one.
fn timeouts_are_in_range_in_many_terms() {
    for term in 1..=100 {
        let disk = Disk {
            current_term: term,
            ..Disk::new([1, 2, 3].into())
        };
        let mut member = RaftMember::start(1, disk);
        let mut voter = member.clone();
        election_timeout(&mut member, &format!("after a start in term {term}"), None);

        voter.receive(2, vote_request(term + 1, 2));
        let since = format!("after its vote in term {}", term + 1);
        election_timeout(&mut voter, &since, None);
    }
}

fn timeouts_differ_between_members_and_terms() {
    let mut timeouts = Vec::new();
    for id in [1, 0, u64::MAX] {
        let mut member = follower_of_term_5(id);
        let since = "after its start or its last election";
        let of_member: Vec<_> = (0..40)
            .map(|_| election_timeout(&mut member, since, None))
            .collect();
        timeouts.push(of_member);
    }

    // The first timeout is left out, since it may differ only because it follows the start.
    let later = &timeouts[0][1..];
    let differ_between_terms = later.iter().any(|ticks| *ticks != later[0]);
    check(
        timeouts[0] != timeouts[1] && differ_between_terms,
        "the election timeouts of two members",
        &timeouts[..2],
        "timeouts that differ between members and from term to term (1.3)",
    );
}

fn only_a_current_leader_or_a_vote_restarts_the_timeout() {
    for term in 5..12 {
        for message in understood_from_leader(term)
            .into_iter()
            .chain([vote_request(term, 2)])
        {
            let mut member = follower_of_term_5(1);
            // The message arrives one tick before the shortest timeout.
            for _ in 0..14 {
                member.tick();
            }
            member.receive(2, message.clone());
            election_timeout(&mut member, &format!("after {}", label(&message)), None);
            election_timeout(
                &mut member,
                &format!("while it gets the outdated {}", label(&message)),
                Some(&message),
            );
        }
    }
}

#[test]
fn a_member_follows_a_newer_term_and_refuses_an_older_one() {
    let leader = expect_ok(led_by_1()).node(1).member.clone();
    let mut candidate = follower_of_term_5(1);
    election_timeout(&mut candidate, "after its start", None);
    // This term would look like 0 if it were truncated.
    let term = 1 << 32;
    let answers = [
        Message::RequestVoteResponse(RequestVoteResponse {
            term,
            vote_granted: false,
        }),
        Message::AppendEntriesResponse(AppendEntriesResponse {
            term,
            success: false,
            match_index: None,
        }),
    ];
    let newer = [&answers[..], &understood_from_leader(term)].concat();

    each_makes_a_follower(&leader, &newer, term);
    each_makes_a_follower(&candidate, &newer, term);
    // The candidate is in term 6 itself.
    each_makes_a_follower(&candidate, &understood_from_leader(6), 6);
    an_old_leader_is_refused();
}

fn each_makes_a_follower(member: &RaftMember, messages: &[Message], term: u64) {
    for message in messages {
        let mut member = member.clone();
        let action = format!(
            "a {:?} of term {} gets {}: its role, its term, and the number of effects that propose \
             then returns",
            member.state(),
            member.current_term(),
            label(message)
        );
        member.receive(2, message.clone());
        let found = (
            member.state(),
            member.current_term(),
            member.propose(vec![1]).len(),
        );
        check_eq(
            &action,
            found,
            (RaftState::Follower, term, 0),
            "A member becomes a follower when it sees a newer term or hears from the leader of its \
             current term. On a follower, `propose` returns no effects. (1.3, 1.4)",
        );
    }
}

fn an_old_leader_is_refused() {
    for message in understood_from_leader(4) {
        let action = format!("the effects of {} at a member of term 5", label(&message));
        let effects = follower_of_term_5(1).receive(2, message);
        let is_harmless = |effect: &Effect| match effect {
            Effect::Send {
                message: Message::AppendEntriesResponse(it),
                ..
            } => it.term == 5 && !it.success,
            other => matches!(other, Effect::Write(Write::Vote { .. })),
        };
        check(
            !effects.is_empty() && effects.iter().all(is_harmless),
            &action,
            &effects,
            "only a refusal that carries term 5, because the request is from an older term (1.5, \
             1.12)",
        );
    }
}
