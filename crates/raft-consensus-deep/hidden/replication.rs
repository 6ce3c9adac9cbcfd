//! Criterion "replication": what a follower accepts, and when a leader sends and commits.

use std::collections::{HashMap, VecDeque};

use testbed::{MANY, check, check_eq, check_items};

use super::changes::led_by_1;
use super::finished::{has_changes, has_snapshots};
use super::log_calls::{log_calls, logs_differ};
use super::rules::{Broken, Rule, expect_ok};
use super::steering::{Cluster, receiver};
use crate::{
    AppendEntries, AppendEntriesResponse, Disk, Effect, LogEntry, Message, RaftMember, Write,
};

#[test]
fn logs_agree_with_the_reference() {
    testbed::compare("replication", 400, || log_calls(false), logs_differ);
}

/// Builds a cluster that server 2 leads. It shares an entry of the previous leader with server 3,
/// and neither knows whether that is committed.
fn with_old_entry() -> Result<Cluster, Broken> {
    let mut cluster = Cluster::new(&[1, 2, 3], &[]);
    cluster.elect(1, &[1, 2, 3])?;
    cluster.settle(&[1, 2, 3])?;
    cluster.propose(1)?;
    // It arrives, and the answers are lost.
    cluster.speak(1)?;
    cluster.elect(2, &[2, 3])?;
    Ok(cluster)
}

#[test]
fn an_entry_of_an_older_term_is_not_committed_by_count() {
    let applied = expect_ok(with_old_entry().and_then(|mut cluster| {
        let old = cluster.node(2).disk.entries.iter();
        let term = cluster.node(2).member.current_term();
        // Server 3 confirms the old entry, and not yet any new one.
        let answer = Message::AppendEntriesResponse(AppendEntriesResponse {
            term,
            success: true,
            match_index: old
                .filter(|entry| entry.term < term)
                .map(|entry| entry.index)
                .max(),
        });
        cluster.inject(3, 2, answer)?;
        Ok(cluster.node(2).machine.len())
    }));

    let action = "the number of commands that a new leader applies when a majority has only an \
        entry of the previous term";
    let rule = "A leader must not commit an entry of an older term just because a majority has it, \
        since another leader can still overwrite it. (1.5)";
    check_eq(action, applied, 0, rule);
}

#[test]
fn a_new_leader_commits_older_entries_with_one_of_its_own() {
    let applied = expect_ok(with_old_entry().and_then(|mut cluster| {
        cluster.settle(&[2, 3])?;
        Ok(cluster.node(2).machine.len())
    }));

    let action =
        "the number of the previous leader's commands that a new leader has applied after 300 ms";
    let rule = "A new leader appends an empty entry of its own term. Committing that entry also \
        commits the older entries before it. (1.5)";
    check_eq(action, applied, 1, rule);
}

#[test]
fn only_answers_of_its_own_term_count_for_a_leader() {
    let all = [1, 2, 3, 4, 5];
    let mut cluster = Cluster::new(&all, &[]);
    let mut play = || {
        cluster.elect(1, &all)?;
        let term = cluster.node(1).member.current_term();
        cluster.settle(&all)?;

        // Server 2 confirms three commands, which the next leader replaces.
        for _ in 0..3 {
            cluster.propose(1)?;
        }
        cluster.ticks(12, &[1, 2])?;
        cluster.elect(3, &[3, 4, 5])?;
        cluster.settle(&all)?;

        cluster.elect_running(1, &[1, 4, 5])?;
        cluster.propose(1)?;
        // One of its answers was on its way all the time.
        let late = Message::AppendEntriesResponse(AppendEntriesResponse {
            term,
            success: true,
            match_index: Some(4),
        });
        cluster.inject(2, 1, late)?;
        cluster.ticks(12, &[1, 4])?;
        Ok(cluster.node(1).machine.len())
    };

    let action = "server 1 of 5 leads again, and proposes a command with index 4. Server 4 has \
        confirmed it, and server 2 confirmed index 4 only in the earlier term. The number of \
        commands that server 1 applies";
    let rule = "A leader counts only confirmations from its current term, because an entry that \
        was confirmed in an earlier term may have been replaced since. (1.5)";
    check_eq(action, expect_ok(play()), 0, rule);
}

#[test]
fn entries_of_an_old_leader_are_neither_applied_nor_confirmed() {
    let effects = expect_ok(with_entries_of_an_old_leader());
    let applied = effects.iter();
    let applied = applied.filter(|effect| matches!(effect, Effect::Apply { .. }));
    let history = "server 1 has the entries 2 and 3 of an old leader. The new one has committed \
        other entries up to index 3, and sends a message without entries, with prev_log_index 1";
    let rule = "A follower confirms and commits only up to the last index of the request, because \
        its later entries may be left over from an old leader. (1.5)";

    let action = format!("{history}. The number of commands that server 1 applies");
    check_eq(&action, applied.count(), 0, rule);

    let confirmed = effects.iter().find_map(|effect| match effect {
        Effect::Send {
            message: Message::AppendEntriesResponse(response),
            ..
        } if response.success => response.match_index,
        _ => None,
    });

    let action = format!("{history}. The match_index of the answer");
    let expected = format!("Some(1). {rule}");
    check(confirmed <= Some(1), &action, &confirmed, &expected);
}

/// Deposes server 1 with two uncommitted entries, and returns its effects for a heartbeat that ends
/// before them.
fn with_entries_of_an_old_leader() -> Result<Vec<Effect>, Broken> {
    let mut cluster = Cluster::new(&[1, 2, 3], &[]);
    cluster.elect(1, &[1, 2, 3])?;
    cluster.settle(&[1, 2, 3])?;
    cluster.propose(1)?;
    cluster.propose(1)?;
    cluster.elect(2, &[2, 3])?;
    cluster.propose(2)?;
    cluster.settle(&[2, 3])?;

    let leader = cluster.node(2);
    let heartbeat = Message::AppendEntries(AppendEntries {
        term: leader.member.current_term(),
        leader_id: 2,
        prev_log_index: 1,
        prev_log_term: leader.disk.entries.first().map_or(0, |entry| entry.term),
        entries: Vec::new(),
        leader_commit: leader.member.commit_index(),
    });
    Ok(cluster.node(1).member.clone().receive(2, heartbeat))
}

#[test]
fn commands_are_applied_as_they_were_proposed() {
    // Some look like an entry without a command, or like a configuration.
    for command in [
        &b""[..],
        b"x = 1",
        &[0],
        &[1],
        &[2; 17],
        &[3; 33],
        &[0xff; 70_000],
    ] {
        let applied = applied_by_leader(command);
        let action = format!(
            "a command of {} bytes is proposed to the leader of a cluster of two",
            command.len()
        );
        let rule = "A member must apply each committed command exactly once, with the same bytes \
            that were proposed. (1.3)";
        check(
            !applied.is_empty(),
            &testbed::no_progress(&action),
            &applied,
            "an `Apply` effect, because both members answer all messages (1.3)",
        );
        check_eq(
            &format!("{action}: the number of commands that it applies"),
            applied.len(),
            1,
            rule,
        );
        check_items(
            &format!("{action}: the bytes that it applies"),
            &applied[0],
            command,
            rule,
        );
    }
}

/// Lets server 1 of two win an election, proposes a command, and returns what that server applies.
fn applied_by_leader(command: &[u8]) -> Vec<Vec<u8>> {
    let mut members = [1, 2].map(|id| RaftMember::start(id, Disk::new([1, 2].into())));
    let mut applied = Vec::new();
    for tick in 0..200 {
        let mut effects = members[0].tick();
        if tick == 100 {
            effects.extend(members[0].propose(command.to_vec()));
        }
        let mut pending = VecDeque::from([(1, effects)]);
        while let Some((from, effects)) = pending.pop_front() {
            for effect in effects {
                match effect {
                    Effect::Send { to, message } => {
                        pending.push_back((to, members[to as usize - 1].receive(from, message)));
                    }
                    Effect::Apply { command, .. } if from == 1 => applied.push(command),
                    _ => {}
                }
            }
        }
    }
    applied
}

/// Gives server 3 more commands than a typical batch holds: first some from the leader, and then
/// [`MANY`] in one message. It must apply all of them, and do so again after a restart.
pub(super) fn replicate_long_log() -> Result<(), Broken> {
    const FROM_LEADER: usize = 300;
    let mut cluster = Cluster::new(&[1, 2, 3], &[]);
    cluster.focus_on(Rule::Commands);
    cluster.elect(1, &[1, 2])?;
    cluster.settle(&[1, 2])?;
    let new_leader = cluster.node(1).member.clone();
    for _ in 0..FROM_LEADER {
        cluster.propose(1)?;
        cluster.messages.clear();
    }

    // A leader may send one entry at a time, so the time limit starts again with each command.
    let applied = |cluster: &Cluster| cluster.node(3).machine.len();
    let goal = format!("all {FROM_LEADER} commands at server 3 (1.5)");
    while applied(&cluster) < FROM_LEADER {
        let before = applied(&cluster);
        cluster.run_until(&[1, 3], &goal, |cluster| applied(cluster) > before)?;
    }

    let mut entries = cluster.node(1).disk.entries.clone();
    for command in FROM_LEADER + 1..=MANY {
        push_command(&mut entries, &new_leader, command as u32);
    }
    let term = new_leader.current_term();
    let last = entries.len() as u64;
    let message = |prev_log_index, prev_log_term, entries| {
        Message::AppendEntries(AppendEntries {
            term,
            leader_id: 1,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit: last,
        })
    };
    cluster.inject(1, 3, message(0, 0, entries))?;

    for when in ["before", "after"] {
        // A follower may apply only one batch for each heartbeat or tick.
        for _ in 0..300 {
            cluster.inject(1, 3, message(last, term, Vec::new()))?;
            cluster.tick_at(3)?;
        }
        // All entries but the leader's no-op hold a command.
        let applied = applied(&cluster) as u64;
        if applied + 1 < last {
            let message = format!(
                "a follower has {last} committed entries. The number of commands that it applies \
                 {when} a restart: got {applied}, expected all of them (1.7)"
            );
            return Err((Rule::Commands, testbed::no_progress(message)));
        }
        cluster.restart(3);
    }
    Ok(())
}

/// Appends a command in the submission's own encoding, which a copy of `leader` supplies. That
/// leader's log stays short, so even a slow solution is fast enough.
fn push_command(entries: &mut Vec<LogEntry>, leader: &RaftMember, command: u32) {
    for effect in leader.clone().propose(command.to_le_bytes().to_vec()) {
        if let Effect::Write(Write::Entries(written)) = effect
            && let Some(entry) = written.last()
        {
            let index = entries.len() as u64 + 1;
            entries.push(LogEntry {
                index,
                ..entry.clone()
            });
        }
    }
}

#[test]
fn a_long_log_is_replicated_and_applied_completely() {
    // The result below ignores stalls, so first make sure that a leader can be elected at all.
    expect_ok(led_by_1());
    // A follower that only stays behind fails another test.
    if let Err((Rule::Commands, message)) = replicate_long_log() {
        panic!("{message}");
    }
}

#[test]
fn a_leader_sends_to_every_member_every_50_ms() {
    for is_busy in [false, true] {
        expect_ok(heartbeats_keep_coming(is_busy));
    }
}

/// Builds a cluster of five. If the submission can change its members, 4 and 5 are just joining.
fn five_led_by_1() -> Result<Cluster, Broken> {
    let all = [1, 2, 3, 4, 5];
    if has_changes() {
        let mut cluster = led_by_1()?;
        cluster.change_members(1, &all)?;
        return Ok(cluster);
    }
    let mut cluster = Cluster::new(&all, &[]);
    cluster.elect(1, &all)?;
    Ok(cluster)
}

/// Runs a leader of five for 3 s. A busy one begins with a command in every tick.
fn heartbeats_keep_coming(is_busy: bool) -> Result<(), Broken> {
    let mut cluster = five_led_by_1()?;
    let mut last_sent = HashMap::new();
    for tick in 0..300 {
        for to in deliver_except_to(&mut cluster, &[3, 5])? {
            last_sent.insert(to, tick);
        }
        for id in 2..=5 {
            let silence = tick - last_sent.get(&id).copied().unwrap_or(0);
            let action = format!(
                "the number of ticks in a row in which a leader of five sends nothing to server \
                 {id}"
            );
            let expected = "at most 4. A leader must send something to every member at least every \
                50 ms, even if it is busy or gets no answer. (1.3)";
            check(silence < 5, &action, &silence, expected);
        }

        if is_busy && tick < 40 {
            cluster.propose(1)?;
            if tick == 20 && has_snapshots() {
                cluster.take_snapshot(1)?;
            }
        }
        // For a while, server 3 keeps reporting that it lacks entries: first in refusals, and then
        // in successes.
        if (100..140).contains(&tick) {
            let answer = AppendEntriesResponse {
                term: cluster.node(1).member.current_term(),
                success: tick >= 120,
                match_index: Some(1),
            };
            cluster.inject(3, 1, Message::AppendEntriesResponse(answer))?;
        }
        cluster.tick_at(1)?;
    }
    Ok(())
}

/// Delivers up to a thousand messages, but drops those to the `unreachable` servers. Returns the
/// receivers of both kinds.
fn deliver_except_to(cluster: &mut Cluster, unreachable: &[u64]) -> Result<Vec<u64>, Broken> {
    let mut receivers = Vec::new();
    for _ in 0..1_000 {
        let Some(message) = cluster.messages.pop_front() else {
            break;
        };
        let to = receiver(&message);
        receivers.push(to);
        if !unreachable.contains(&to) {
            cluster.deliver(message)?;
        }
    }
    Ok(receivers)
}
