//! One member of three, whose peers the test plays.

use super::{append_request, vote_request};
use crate::{
    AppendEntriesResponse, Disk, Effect, InstallSnapshot, MembershipManager, Message, RaftMember,
    RaftState, RequestVoteResponse, Snapshot, Write,
};

fn member_2() -> RaftMember {
    RaftMember::start(2, Disk::new([1, 2, 3].into()))
}

/// Ticks until the member starts an election, and returns the effects of that tick.
fn start_election(member: &mut RaftMember) -> Vec<Effect> {
    for _ in 0..31 {
        let effects = member.tick();
        if member.state() == RaftState::Candidate {
            return effects;
        }
    }
    panic!("a member that hears of no leader should start an election within 300 ms");
}

/// The last term and vote that are written before the first message is sent.
fn vote_saved_first(effects: &[Effect]) -> Option<(u64, Option<u64>)> {
    let mut saved = None;
    for effect in effects {
        match effect {
            Effect::Write(Write::Vote {
                current_term,
                voted_for,
            }) => saved = Some((*current_term, *voted_for)),
            Effect::Send { .. } => break,
            _ => {}
        }
    }
    saved
}

/// Section 1.6, hint 1.
#[test_kit::test]
fn a_vote_is_written_before_it_is_sent() {
    let effects = member_2().receive(1, Message::RequestVote(vote_request(1, 1, (0, 0))));
    assert_eq!(
        vote_saved_first(&effects),
        Some((1, Some(1))),
        "a voter should write its term and vote before it answers; got {effects:?}"
    );

    let effects = start_election(&mut member_2());
    assert_eq!(
        vote_saved_first(&effects),
        Some((1, Some(2))),
        "a candidate should write its term and its own vote before it asks for others; got \
         {effects:?}"
    );
}

/// Section 1.5, no hint.
#[test_kit::test]
fn an_inherited_entry_waits_for_the_empty_one() {
    let mut member = member_2();
    member.receive(1, Message::AppendEntries(append_request(1, (0, 0), 1)));
    start_election(&mut member);
    let vote = RequestVoteResponse {
        term: 2,
        vote_granted: true,
    };
    member.receive(3, Message::RequestVoteResponse(vote));

    for (confirmed, committed) in [(1, 0), (2, 2)] {
        // Time for the leader to send what member 3 then confirms.
        for _ in 0..5 {
            member.tick();
        }
        let success = AppendEntriesResponse {
            term: 2,
            success: true,
            match_index: Some(confirmed),
        };
        member.receive(3, Message::AppendEntriesResponse(success));
        assert_eq!(
            member.commit_index(),
            committed,
            "a majority has entry {confirmed}; the leader of term 2 should commit entry 1, of term \
             1, only together with its own empty entry 2"
        );
    }
}

/// Section 1.8.
#[test_kit::test]
fn a_newcomer_gets_state_and_members_from_a_snapshot() {
    let mut newcomer = RaftMember::start(4, Disk::new([].into()));
    let request = InstallSnapshot {
        term: 2,
        leader_id: 1,
        snapshot: Snapshot {
            last_included_index: 3,
            last_included_term: 2,
            data: b"x = 1".to_vec(),
        },
        members: MembershipManager::new([1, 4, 5].into()),
    };
    let effects = newcomer.receive(1, Message::InstallSnapshot(request));
    assert!(
        effects
            .iter()
            .any(|effect| matches!(effect, Effect::Load(data) if data == b"x = 1")),
        "the state machine should get the snapshot's data by a `Load`; got {effects:?}"
    );
    assert_eq!(
        newcomer.members().current_config,
        [1, 4, 5].into(),
        "the newcomer should use the configuration that came with the snapshot"
    );
}

/// Section 1.11.
#[test_kit::test]
fn a_follower_stays_loyal_to_a_working_leader() {
    let mut member = member_2();
    member.receive(1, Message::AppendEntries(append_request(1, (0, 0), 0)));
    member.receive(3, Message::RequestVote(vote_request(9, 3, (0, 0))));
    assert_eq!(
        member.current_term(),
        1,
        "a follower that has just heard from its leader should ignore a request for votes, and its \
         term too"
    );
}
