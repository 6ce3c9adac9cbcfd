//! Criterion "following" (§5.3, Figure 2 "AppendEntries RPC").

use super::members::agree;
use super::observed::Topic;
use super::{append, applied, check_eq, entries, follower, log_of, member, no_progress_if, rules};

/// §5.3: "If the follower does not find an entry in its log with the same index and term, then it
/// refuses the new entries".
#[test]
fn entries_behind_an_entry_that_is_not_shared_are_refused() {
    let log = [1, 1, 3, 3, 3, 4];
    for (index, term) in [(7, 4), (40, 5), (6, 5), (5, 2), (3, 2), (1, 2)] {
        let mut node = follower(2, 3, &log, 5);
        let request = append(6, 1, (index, term), entries(index + 1, &[6]), index + 1);
        let (response, outputs) = node.handle_append_entries(request);
        check_eq(
            &format!(
                "(success, commit_index, applied) of a follower with the log {log:?} that gets a \
                 new entry after entry {index} of term {term}"
            ),
            (response.success, node.commit_index(), applied(&outputs)),
            (false, 0, vec![]),
            "If a follower's log has no entry of term `prev_log_term` at `prev_log_index`, the \
             follower must refuse the request and commit nothing. (1.7)",
        );
        check_eq(
            &format!("Whether its log {:?} has no new entry", log_of(&node)),
            log.starts_with(&log_of(&node)),
            true,
            "A follower that refuses a request must not add any of its entries. (1.7)",
        );

        let mut node = follower(2, 3, &log, 5);
        let (response, _) = node.handle_append_entries(append(6, 1, (index, term), vec![], 0));
        check_eq(
            &format!(
                "`success` from a follower with the log {log:?} that gets an empty heartbeat \
                 after entry {index} of term {term}"
            ),
            response.success,
            false,
            "A follower must check `prev_log_index` and `prev_log_term` even if the request has \
             no entries. A success tells the leader that the logs agree up to there. (1.7)",
        );
    }

    // A follower that refuses everything must not pass.
    let mut node = follower(2, 3, &log, 5);
    node.handle_append_entries(append(6, 1, (6, 4), entries(7, &[6]), 0));
    check_eq(
        &no_progress_if(
            log_of(&node) == log,
            format!(
                "The log of a follower that had the log {log:?} and got a new entry after entry 6 \
                 of term 4"
            ),
        ),
        log_of(&node),
        vec![1, 1, 3, 3, 3, 4, 6],
        "A follower must add the new entries if it has the entry that precedes them. Here both \
         logs have entry 6 of term 4. (1.7)",
    );
}

/// Figure 2, AppendEntries, step 3: "If an existing entry conflicts with a new one (same index but
/// different terms), delete the existing entry and all that follow it".
#[test]
fn an_entry_that_conflicts_is_replaced_with_all_behind_it() {
    for (prev, terms, want) in [
        ((1, 1), vec![1, 3], vec![1, 1, 3]),
        ((2, 1), vec![3], vec![1, 1, 3]),
        ((0, 0), vec![3], vec![3]),
    ] {
        let mut node = follower(2, 3, &[1, 1, 2, 2, 2], 3);
        node.handle_append_entries(append(4, 1, prev, entries(prev.0 + 1, &terms), 0));
        check_eq(
            &format!(
                "The log of a follower that had the log [1, 1, 2, 2, 2] and got entries {terms:?} \
                 after entry {}",
                prev.0
            ),
            log_of(&node),
            want,
            "A follower's entry conflicts with a new entry if both have the same index but \
             different terms. The follower must replace the conflicting entry and all later \
             entries with the new ones. (1.7)",
        );
    }

    let mut node = follower(2, 3, &[1], 1);
    let mut again = entries(1, &[1]);
    again[0].term = 2;
    node.handle_append_entries(append(2, 1, (0, 0), again.clone(), 0));
    check_eq(
        "The log [1] after an entry of term 2 with the same index and command",
        node.log(),
        &again,
        "Two entries at the same index conflict if their terms differ, even if their commands are \
         equal. The leader's entry replaces the follower's. (1.7)",
    );
}

/// The paper's receiver keeps entries that do not conflict: confirmed entries must not disappear.
#[test]
fn a_late_message_removes_nothing() {
    let log = [1, 1, 2, 2];
    for (prev, terms) in [
        ((0, 0), vec![]),
        ((2, 1), vec![]),
        ((1, 1), vec![1]),
        ((0, 0), vec![1, 1, 2]),
        ((2, 1), vec![2, 2]),
    ] {
        let mut node = follower(2, 3, &log, 2);
        node.handle_append_entries(append(2, 3, prev, entries(prev.0 + 1, &terms), 0));
        check_eq(
            &format!(
                "The log of a follower that had the log {log:?} and got a late message with the \
                 entries {terms:?} after entry {}",
                prev.0
            ),
            log_of(&node),
            log.to_vec(),
            "If no entry conflicts with the request, a follower must keep its whole log, \
             including the entries after the request's last one. The leader may already have \
             counted those entries towards a majority. (1.7)",
        );
    }
}

/// Figure 2, AppendEntries, step 5: "set commitIndex = min(leaderCommit, index of last new entry)".
#[test]
fn a_follower_confirms_and_commits_only_up_to_the_messages_end() {
    for (prev, terms, commit) in [((2, 1), vec![], 4), ((1, 1), vec![1], 9)] {
        let mut node = follower(2, 3, &[1, 1, 2, 2], 3);
        let request = append(4, 1, prev, entries(prev.0 + 1, &terms), commit);
        let (response, outputs) = node.handle_append_entries(request);
        let confirmed = response.conflict_index;
        let committed = node.commit_index();
        // Whether the committed entries are applied is checked by the next test.
        let mut too_many = applied(&outputs);
        too_many.retain(|command| ![1_001, 1_002].contains(command));
        let is_behind = confirmed <= Some(2) && committed <= 2 && too_many.is_empty();
        check_eq(
            &no_progress_if(
                is_behind,
                format!(
                    "(conflict_index, commit_index, commands applied beyond entry 2) of a \
                     follower with the log [1, 1, 2, 2] that gets the entries {terms:?} after \
                     entry {} with leader_commit {commit}",
                    prev.0
                ),
            ),
            (confirmed, committed, too_many),
            (Some(2), 2, vec![]),
            "A follower confirms and commits only up to the last entry of the request, because \
             its later entries may differ from the leader's. (1.7)",
        );
    }
}

/// Belongs to the criterion "commitment".
#[test]
fn a_follower_applies_each_committed_entry_once_and_in_order() {
    let mut node = member(2, 3);
    let (mut all, mut commits) = (Vec::new(), Vec::new());
    let messages = [
        ((0, 0), vec![1, 1, 1], 0),
        ((3, 1), vec![], 2),
        ((0, 0), vec![1, 1], 1), // late
        ((3, 1), vec![], 2),     // twice
        ((3, 1), vec![1, 1], 4),
        ((1, 1), vec![], 5), // the leader has gone back
        ((5, 1), vec![], 5),
    ];
    let mut received = Vec::new();
    for (prev, terms, commit) in messages {
        let message = format!(
            "AppendEntries(entries {terms:?} after entry {}, leader_commit {commit})",
            prev.0
        );
        testbed::rerun::before_call("member 2", &message);
        received.push(format!("\n  {message}"));

        let request = append(1, 1, prev, entries(prev.0 + 1, &terms), commit);
        let (_, outputs) = node.handle_append_entries(request);
        all.extend(applied(&outputs));
        commits.push(node.commit_index());
    }
    check_eq(
        &no_progress_if(
            all.is_empty() && node.commit_index() == 0,
            format!(
                "The commands that a new follower has applied after these messages of term 1:{}",
                received.concat()
            ),
        ),
        all,
        vec![1_001, 1_002, 1_003, 1_004, 1_005],
        rules::APPLY_ONCE,
    );
    for (step, expected) in [0, 2, 2, 2, 4, 4, 5].into_iter().enumerate() {
        check_eq(
            &format!(
                "commit_index of a new follower after these messages of term 1:{}",
                received[..=step].concat()
            ),
            commits[step],
            expected,
            "A follower raises its commit index to min(`leader_commit`, `prev_log_index` + the \
             number of entries in the request). It never lowers its commit index. (1.7, 1.9)",
        );
    }
}

#[test]
fn a_refusal_says_where_the_logs_part() {
    let log = [1, 1, 3, 3, 3, 4];
    let cases = [
        ((7, 5), (7, None)),
        ((40, 5), (7, None)),
        ((6, 5), (6, Some(4))),
        ((5, 2), (3, Some(3))),
        ((2, 2), (1, Some(1))),
    ];
    for ((index, term), (conflict_index, conflict_term)) in cases {
        let mut node = follower(2, 3, &log, 5);
        let (response, _) = node.handle_append_entries(append(6, 1, (index, term), vec![], 0));
        check_eq(
            &format!(
                "(conflict_index, conflict_term) of a follower with the log {log:?}, asked for \
                 entry {index} of term {term}"
            ),
            (response.conflict_index, response.conflict_term),
            (Some(conflict_index), conflict_term),
            rules::conflict(conflict_term),
        );
    }

    let mut node = follower(2, 3, &[vec![1], vec![2; testbed::MANY]].concat(), 2);
    let (response, _) =
        node.handle_append_entries(append(4, 1, (testbed::MANY as u64, 3), vec![], 0));
    check_eq(
        "conflict_index of a follower whose thousands of entries from index 2 on are of the \
         conflicting term",
        response.conflict_index,
        Some(2),
        "A refusal gives the follower's first index of the conflicting term, however many entries \
         that term has. (1.7)",
    );
}

#[test]
fn followers_agree_with_the_reference() {
    agree("following", Topic::Following);
}
