use testbed::check_eq;

use super::public::{Node, append, cluster::Cluster, node, success};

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

#[test]
fn a_majority_commits_an_entry_of_the_leaders_term() {
    for (size, majority) in [(3, 2), (4, 3), (5, 3)] {
        let subject = format!("the commit_index of the leader of term 2, in a cluster of {size},");
        let mut cluster = Cluster::new(size);
        cluster.node(1).handle_append_entries(append(1, &[1], 0));
        cluster.reachable = (1..=majority).collect();
        cluster.call(1, Node::on_election_timeout);
        cluster.replicate(1);
        let action = format!("{subject} when {majority} nodes hold its only entry, of term 1");
        let rule = "An older term's entry is not committed just because a majority holds it. (1.4)";
        check_eq(&action, cluster.node(1).commit_index(), 0, rule);

        cluster.node(1).propose("cmd2".to_owned());
        for (holders, expected) in [(majority - 1, 0), (majority, 2)] {
            cluster.reachable = (1..=holders).collect();
            let stale = success(1, Some(2));
            cluster.call(1, |it| it.handle_append_entries_response(size, stale));
            cluster.replicate(1);
            let action = format!(
                "{subject} when its new entry 2 can reach only the nodes {:?}, and node {size} \
                 has sent a late success of term 1",
                cluster.reachable
            );
            let rule = "A leader commits an entry of its term once a majority holds it (1.4), \
                        and ignores a response of an older term (1.1).";
            check_eq(&action, cluster.node(1).commit_index(), expected, rule);
        }
    }
}

#[test]
fn all_nodes_apply_the_same_commands() {
    test_kit::for_seeds(60, |run| {
        let mut cluster = Cluster::play(run, true, |_| {});
        run.step("all are reachable, and time out in turn until a leader takes a command");
        cluster.reachable = cluster.nodes.keys().copied().collect();
        let leader = cluster.reachable.repeat(3).into_iter().find(|&id| {
            cluster.call(id, Node::on_election_timeout);
            cluster.call(id, Node::on_heartbeat_timeout);
            cluster.node(id).propose("last".to_owned()).is_some()
        });
        let leader = leader.expect("a leader should take a command once all nodes time out (1.2)");

        cluster.replicate(leader);
        let rule = "Every node applies the leader's whole log, each entry once and in order. (1.4)";
        for (id, applied) in &cluster.applied {
            let action = format!("what node {id} has applied after 100 heartbeats of {leader}");
            check_eq(&action, &applied[..], cluster.nodes[&leader].log(), rule);
        }
    });
}
