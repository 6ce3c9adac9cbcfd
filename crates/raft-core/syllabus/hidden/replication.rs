use testbed::check_eq;

use super::public::{append, node};

#[test]
fn a_follower_keeps_only_what_fits() {
    let adds = "A follower adds the entries that it lacks, and removes none that fit. (1.3)";
    let replaces = "A follower removes a conflicting entry and all that follow it. (1.3)";
    let too_old = "A request of an older term is refused. (1.1)";
    let mut node = node(1, 3);
    let mut action = "a follower's last `success`, and the terms in its log, after:".to_owned();
    for (term, log, prev, expected, rule) in [
        (1, vec![1, 1, 1, 1], 0, (true, vec![1, 1, 1, 1]), adds),
        (1, vec![1], 0, (true, vec![1, 1, 1, 1]), adds),
        (2, vec![1, 1], 2, (true, vec![1, 1, 1, 1]), adds),
        (2, vec![1, 1, 2], 2, (true, vec![1, 1, 2]), replaces),
        (1, vec![1, 1, 1], 2, (false, vec![1, 1, 2]), too_old),
    ] {
        let sent = &log[prev..];
        action += &format!("\n  term {term} sends the terms {sent:?} after index {prev}");
        let (answer, _) = node.handle_append_entries(append(term, &log, prev));
        let terms = node.log().iter().map(|entry| entry.term).collect();
        check_eq(&action, (answer.success, terms), expected, rule);
    }

    let (answer, _) = node.handle_append_entries(append(3, &[1, 1, 3], 3));
    let action = "`success` for prev_log_index 3 and prev_log_term 3, if entry 3 has the term 2";
    let rule = "A follower refuses even a heartbeat whose prev_log_term does not fit. (1.3)";
    check_eq(action, answer.success, false, rule);
}

#[test]
fn a_follower_commits_no_further_than_the_request_reaches() {
    let rule = "A follower commits up to leader_commit, but not beyond prev_log_index plus the \
                number of entries in the request, and never goes back. (1.4)";
    let mut node = node(1, 3);
    let mut action = "a follower's commit_index after these AppendEntries:".to_owned();
    for (mut request, leader_commit, expected) in [
        (append(1, &[1, 1, 1, 1], 0), 1, 1),
        (append(1, &[1, 1, 1, 1], 0), 0, 1),
        (append(2, &[1, 1], 2), 3, 2),
    ] {
        request.leader_commit = leader_commit;
        let prev = request.prev_log_index;
        let count = request.entries.len();
        action += &format!("\n  {count} entries after index {prev}, leader_commit {leader_commit}");
        node.handle_append_entries(request);
        check_eq(&action, node.commit_index(), expected, rule);
    }
}
