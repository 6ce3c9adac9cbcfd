//! Criterion "snapshot transfer": a member that is far behind gets the snapshot and its members.

use std::collections::HashSet;

use testbed::{check, check_eq};

use super::disk::log_end;
use super::elections::{follower_of_term_5, from_leader};
use super::random_runs::{SNAPSHOTS, all_keep};
use super::replication::replicate_long_log;
use super::rules::{Broken, Rule, expect_ok};
use super::steering::{Cluster, receiver};
use crate::{
    AppendEntries, Effect, InstallSnapshot, LogEntry, MembershipManager, Message, RequestVote,
    Snapshot,
};

#[test]
fn no_snapshot_loses_a_command() {
    all_keep("no_snapshot_loses", Rule::Commands, SNAPSHOTS, 100);
}

#[test]
fn members_that_are_far_behind_catch_up() {
    all_keep("far_behind", Rule::Progress, SNAPSHOTS, 60);
    expect_ok(replicate_long_log());
}

/// Builds a cluster in which server 1 leads and has applied 5 commands, while server 3 has nothing.
fn far_behind() -> Result<Cluster, Broken> {
    let mut cluster = Cluster::new(&[1, 2, 3], &[4]);
    cluster.elect(1, &[1, 2])?;
    for _ in 0..5 {
        cluster.propose(1)?;
    }
    cluster.settle(&[1, 2])?;
    Ok(cluster)
}

/// Lets servers 1 and 3 talk until server 1 sends its snapshot, and intercepts that message.
fn sent_snapshot(cluster: &mut Cluster) -> Result<InstallSnapshot, Broken> {
    for _ in 0..100 {
        cluster.tick_at(1)?;
        while let Some(sent) = cluster.messages.pop_front() {
            let (from, to) = sent.link();
            match sent.message.0 {
                Message::InstallSnapshot(message) => {
                    cluster.messages.clear();
                    return Ok(message);
                }
                _ if from != 2 && to != 2 => cluster.deliver(sent)?,
                _ => {}
            }
        }
    }
    let message = "a leader has replaced 5 commands by a snapshot, and server 3 has none of them: \
        got no InstallSnapshot in 1 s, expected one (1.8)";
    Err((Rule::Progress, message.to_owned()))
}

/// Builds a message of server 1 with these entries from the start of its log. It commits nothing,
/// as if it had been delayed for a long time.
fn whole_log(cluster: &Cluster, entries: Vec<LogEntry>) -> Message {
    Message::AppendEntries(AppendEntries {
        term: cluster.node(1).member.current_term(),
        leader_id: 1,
        prev_log_index: 0,
        prev_log_term: 0,
        entries,
        leader_commit: 0,
    })
}

#[test]
fn a_snapshot_of_entries_that_a_member_has_brings_their_commands() {
    an_empty_snapshot_is_loaded();
    a_snapshot_of_unapplied_entries_is_loaded();
}

fn an_empty_snapshot_is_loaded() {
    let [.., empty] = from_leader(5);
    let effects = follower_of_term_5(1).receive(2, empty);
    let is_loaded = effects
        .iter()
        .any(|it| matches!(it, Effect::Load(data) if data.is_empty()));
    check(
        is_loaded,
        "the effects of a new snapshot with empty data",
        &effects,
        "a `Load` effect, because empty data is a valid state too (1.7)",
    );
}

fn a_snapshot_of_unapplied_entries_is_loaded() {
    let mut cluster = expect_ok(far_behind());
    let late = whole_log(&cluster, cluster.node(1).disk.entries.clone());
    let play = || {
        cluster.take_snapshot(1)?;
        let snapshot = sent_snapshot(&mut cluster)?;
        cluster.inject(1, 3, late)?;
        cluster.inject(1, 3, Message::InstallSnapshot(snapshot))?;
        cluster.propose(1)?;
        cluster.ticks(12, &[1, 2, 3])
    };
    if let Err((Rule::Commands, message)) = play() {
        panic!(
            "server 3 gets 5 commands that it does not know to be committed, then a snapshot of \
             them, then command 6: {message} (1.7)"
        );
    }
}

#[test]
fn a_member_confirms_a_snapshot_that_it_has_already() {
    let result = far_behind().and_then(|mut cluster| {
        cluster.take_snapshot(1)?;
        let snapshot = sent_snapshot(&mut cluster)?;
        let end = snapshot.snapshot.last_included_index;
        // Server 2 has applied all of it.
        let mut member = cluster.node(2).member.clone();
        let effects = member.receive(1, Message::InstallSnapshot(snapshot));
        let answer = effects.into_iter().find_map(|effect| match effect {
            Effect::Send {
                message: Message::AppendEntriesResponse(response),
                ..
            } => Some((response.success, response.match_index)),
            _ => None,
        });
        Ok((answer, end))
    });
    let (answer, end) = expect_ok(result);

    let action = format!(
        "success and match_index of a member that has applied {end} entries, and gets a snapshot \
         of them"
    );
    let rule = "A member must answer `InstallSnapshot` with a success that names the snapshot's \
        last index, even if it already has those entries. Otherwise the leader keeps sending the \
        snapshot. (1.8)";
    check_eq(&action, answer, Some((true, Some(end))), rule);
}

#[test]
fn a_leader_sends_the_snapshot_only_in_place_of_entries_that_it_lacks() {
    let mut cluster = expect_ok(far_behind());
    expect_ok(cluster.take_snapshot(1));
    let sent = expect_ok(count_snapshots(&mut cluster));
    check(
        sent > 0,
        "the number of snapshots sent to a member with an empty log, after the leader has replaced \
         5 commands with a snapshot",
        &sent,
        "at least 1, because the leader no longer has the entries that this member needs (1.8)",
    );

    let while_idle = expect_ok(count_snapshots(&mut cluster));
    expect_ok(cluster.propose(1));
    let with_command = expect_ok(count_snapshots(&mut cluster));
    let rule = "A leader sends its snapshot only while a member needs entries that the snapshot \
        has replaced. After that, it sends the later commands as ordinary entries. (1.8)";
    check_eq(
        "the numbers of further snapshots sent to a member that has installed the snapshot, in 300 \
         ms without a command and in 300 ms with one",
        [while_idle, with_command],
        [0, 0],
        rule,
    );
    check_eq(
        "the commands that a member has applied after a snapshot of 5 commands and one more \
         command",
        cluster.node(3).machine.clone(),
        (1..=6).collect(),
        rule,
    );
}

/// Runs the servers 1 to 3 for 300 ms, and counts the snapshots that they send.
fn count_snapshots(cluster: &mut Cluster) -> Result<usize, Broken> {
    let mut count = 0;
    for _ in 0..30 {
        for id in [1, 2, 3] {
            cluster.tick_at(id)?;
        }
        while let Some(sent) = cluster.messages.pop_front() {
            if let Message::InstallSnapshot(_) = sent.message.0 {
                count += 1;
            }
            cluster.deliver(sent)?;
        }
    }
    Ok(count)
}

#[test]
fn a_snapshot_holds_the_configuration_at_its_end() {
    let result = far_behind().and_then(|mut cluster| {
        // Not committed, so it must not be in a snapshot.
        cluster.change_members(1, &[1, 2])?;
        cluster.messages.clear();
        cluster.take_snapshot(1)?;
        let sent = sent_snapshot(&mut cluster)?.members;
        let snapshot = cluster.node(1).disk.members.clone();
        cluster.restart(1);
        Ok((snapshot, sent, cluster.node(1).member.members().clone()))
    });
    let (snapshot, sent, restarted) = expect_ok(result);

    let rule = "A snapshot carries the configuration that was in effect at the snapshot's last \
        entry. It must not carry a later configuration, which may still be overwritten. (1.8)";
    let expected = (HashSet::from([1, 2, 3]), false);
    for (members, place) in [(snapshot, "on disk"), (sent, "in its message")] {
        let action = format!(
            "current_config and joint_consensus of a snapshot that was taken during a change, \
             {place}"
        );
        let found = (members.current_config, members.joint_consensus);
        check_eq(&action, found, expected.clone(), rule);
    }

    let rule = "A member uses the last configuration in its log, committed or not, even after a \
        restart. (1.10)";
    let expected = Some(HashSet::from([1, 2]));
    check_eq(
        "the new members after the leader's restart",
        restarted.pending_config,
        expected,
        rule,
    );
}

#[test]
fn an_installed_snapshot_brings_its_configuration() {
    let result = far_behind().and_then(|mut cluster| {
        cluster.change_members(1, &[1, 2, 3, 4])?;
        cluster.ticks(40, &[1, 2, 4])?;
        cluster.take_snapshot(1)?;
        cluster.ticks(40, &[1, 2, 3, 4])?;
        Ok(members_around_a_restart(&mut cluster, 3))
    });
    let members = expect_ok(result);

    let action = "the members that server 3 knows after a snapshot, which has replaced the entry \
        that added server 4, before and after a restart";
    let rule = "A member that installs a snapshot must adopt the configuration that comes with it, \
        and write that configuration to disk. (1.8)";
    let expected = HashSet::from([1, 2, 3, 4]);
    check_eq(action, members, [expected.clone(), expected], rule);

    let members = expect_ok(founder_after_a_snapshot_of_a_newcomer());
    let action = "server 4 joins {1, 2, 3}, takes a snapshot that ends before the joint \
        configuration, is elected, and sends the snapshot to server 3: current_config of server 3, \
        before and after a restart";
    let holds_founders = |known: &HashSet<u64>| known.is_superset(&[1, 2, 3].into());
    check(
        members.iter().all(holds_founders),
        action,
        &members,
        "a set that includes the servers 1, 2 and 3. If a snapshot names no members, the receiver \
         keeps the configuration that it first started with. (1.8)",
    );
}

fn founder_after_a_snapshot_of_a_newcomer() -> Result<[HashSet<u64>; 2], Broken> {
    let mut cluster = far_behind()?;
    cluster.change_members(1, &[1, 2, 3, 4])?;
    cluster.ticks(5, &[1])?;

    // Server 4 gets the whole log, in which only the joint configuration is not committed.
    let leader = cluster.node(1);
    let mut message = whole_log(&cluster, leader.disk.entries.clone());
    if let Message::AppendEntries(request) = &mut message {
        request.leader_commit = leader.member.commit_index();
    }
    cluster.inject(1, 4, message)?;
    cluster.take_snapshot(4)?;

    // It leads without server 1, until server 3 has its snapshot but none of the later entries.
    cluster.elect(4, &[2, 3, 4])?;
    for _ in 0..60 {
        cluster.tick_at(4)?;
        while let Some(sent) = cluster.messages.pop_front() {
            if receiver(&sent) != 1 && cluster.node(3).disk.snapshot.is_none() {
                cluster.deliver(sent)?;
            }
        }
    }
    Ok(members_around_a_restart(&mut cluster, 3))
}

/// Restarts a server, and returns its `current_config` from before and after that.
fn members_around_a_restart(cluster: &mut Cluster, id: u64) -> [HashSet<u64>; 2] {
    let before = cluster.node(id).member.members().current_config.clone();
    cluster.restart(id);
    let after = cluster.node(id).member.members().current_config.clone();
    [before, after]
}

#[test]
fn a_configuration_after_an_installed_snapshot_counts() {
    let result = far_behind().and_then(|mut cluster| {
        cluster.change_members(1, &[1, 2])?;
        // The leader may write the entry after it has sent it; its messages are lost.
        cluster.ticks(5, &[1])?;
        let leader = cluster.node(1);
        let entries = leader.disk.entries.clone();
        let term = leader.member.current_term();
        let snapshot = Message::InstallSnapshot(InstallSnapshot {
            term,
            leader_id: 1,
            snapshot: Snapshot {
                last_included_index: leader.member.commit_index(),
                last_included_term: term,
                data: (1..=5_u32).flat_map(u32::to_le_bytes).collect(),
            },
            members: MembershipManager::new(HashSet::from([1, 2, 3])),
        });

        let mut pending = Vec::new();
        for message in [whole_log(&cluster, entries), snapshot] {
            cluster.inject(1, 3, message)?;
            pending.push(cluster.node(3).member.members().pending_config.clone());
        }
        Ok(pending)
    });

    let action = "server 3 gets entries, the last one with the new members {1, 2}, and then a \
        snapshot of those before it: pending_config after each message";
    let rule = "A member uses the last configuration in its log. If the log has the last entry of \
        an installed snapshot, the later entries stay. A configuration in those later entries \
        still counts. (1.7, 1.10)";
    check_eq(
        action,
        expect_ok(result),
        vec![Some(HashSet::from([1, 2])); 2],
        rule,
    );
}

#[test]
fn a_late_message_takes_no_entry_away() {
    for end in 1..=8 {
        for reveal_loss in [commit_the_entries, ask_for_a_vote_with_a_shorter_log] {
            for has_snapshot in [false, true] {
                let mut cluster = expect_ok(far_behind());
                cluster.focus_on(Rule::Commands);
                let result = deliver_late_prefix(&mut cluster, end, has_snapshot)
                    .and_then(|()| reveal_loss(&mut cluster));
                if let Err((Rule::Commands, message)) = result {
                    let snapshot = if has_snapshot {
                        ", the first 6 in a snapshot"
                    } else {
                        ""
                    };
                    panic!(
                        "server 2 has confirmed 8 entries{snapshot}, and gets a late message with \
                         the first {end}: {message}"
                    );
                }
            }
        }
    }
}

/// Gives server 2 two more entries, and then a late message with only the first `end` of the log.
fn deliver_late_prefix(
    cluster: &mut Cluster,
    end: usize,
    has_snapshot: bool,
) -> Result<(), Broken> {
    if has_snapshot {
        cluster.take_snapshot(2)?;
    }
    cluster.propose(1)?;
    cluster.propose(1)?;
    cluster.messages.clear();

    let mut entries = cluster.node(1).disk.entries.clone();
    cluster.inject(1, 2, whole_log(cluster, entries.clone()))?;
    entries.truncate(end);
    cluster.inject(1, 2, whole_log(cluster, entries))
}

/// If server 2 has lost entries from its disk, the leader commits them without a quorum.
fn commit_the_entries(cluster: &mut Cluster) -> Result<(), Broken> {
    cluster.settle(&[1, 2])
}

/// If server 2 has lost entries from its memory, it grants this vote.
fn ask_for_a_vote_with_a_shorter_log(cluster: &mut Cluster) -> Result<(), Broken> {
    // It ignores candidates for 15 ticks after it has heard from its leader.
    cluster.ticks_at(15, 2)?;
    let (last_log_term, last) = log_end(&cluster.node(1).disk);
    let request = RequestVote {
        term: last_log_term + 5,
        candidate_id: 3,
        last_log_index: last.saturating_sub(1),
        last_log_term,
    };
    cluster.inject(3, 2, Message::RequestVote(request))
}

#[test]
fn a_late_snapshot_takes_no_command_back() {
    let mut cluster = expect_ok(far_behind());
    let mut play = || {
        cluster.take_snapshot(1)?;
        let late = sent_snapshot(&mut cluster)?;
        cluster.propose(1)?;
        cluster.settle(&[1, 2])?;
        cluster.inject(1, 2, Message::InstallSnapshot(late))?;
        cluster.settle(&[1, 2])
    };
    if let Err((Rule::Commands, message)) = play() {
        panic!("server 2 gets 6 commands, and then a late snapshot of the first 5: {message}");
    }
}
