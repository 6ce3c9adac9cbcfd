//! Criterion "determinism": the same inputs give the same outputs.

use super::{Core, append, ask, check_eq, command, entries, matches_up_to, member, refusal, vote};

/// Lets member 1 of 7 follow, vote, win term 3 and send a heartbeat. Returns its outputs as text.
fn election(node: &mut Core) -> Vec<String> {
    let mut told = Vec::new();
    let (answer, outputs) = node.handle_append_entries(append(1, 7, (0, 0), vec![], 0));
    told.push(format!("{answer:?} {outputs:?}"));
    let (answer, outputs) = node.handle_request_vote(ask(2, 6, (4, 1)));
    told.push(format!("{answer:?} {outputs:?}"));
    told.push(format!("{:?}", node.on_election_timeout()));
    for voter in 2..=7 {
        told.push(format!(
            "{:?}",
            node.handle_request_vote_response(voter, vote(3, true))
        ));
    }
    told.push(format!("{:?}", node.on_heartbeat_timeout()));
    told
}

/// Like [`election`], but the member has an entry, and goes on to replicate more.
fn replication(node: &mut Core) -> Vec<String> {
    let first = node.handle_append_entries(append(1, 7, (0, 0), entries(1, &[1]), 1));
    let mut told = vec![format!("{first:?}")];
    told.extend(election(node));
    for index in 2..=4 {
        told.push(format!("{:?}", node.propose(command(3, index))));
        told.push(format!("{:?}", node.on_heartbeat_timeout()));
    }
    let refused = refusal(3, 1, None);
    told.push(format!(
        "{:?}",
        node.handle_append_entries_response(5, refused)
    ));
    for peer in 2..=7 {
        let answer = matches_up_to(3, 1 + peer % 4);
        told.push(format!(
            "{:?}",
            node.handle_append_entries_response(peer, answer)
        ));
    }
    told.push(format!("{:?}", node.on_heartbeat_timeout()));
    told.push(format!("{:?} {:?}", node.state(), node.log()));
    told
}

#[test]
fn the_same_election_gives_the_same_outputs_in_the_same_order() {
    check_repeats(election);
}

#[test]
fn the_same_inputs_give_the_same_outputs_in_the_same_order() {
    check_repeats(replication);
}

fn check_repeats(history: fn(&mut Core) -> Vec<String>) {
    let first = history(&mut member(1, 7));
    for run in 2..=8 {
        for (step, (was, now)) in first.iter().zip(history(&mut member(1, 7))).enumerate() {
            check_eq(
                &format!("Output {step} of run {run} of the same history"),
                now.as_str(),
                was.as_str(),
                "The same calls must give the same outputs in every run. Do not depend on the \
                 order of a `HashMap`, on a clock or on shared random numbers. (1.10)",
            );
        }
    }
    let sent = first.join(" ").matches("SendAppendEntries").count();
    testbed::check(
        sent >= 6,
        &testbed::in_setup("the number of AppendEntries that the leader of 7 members has sent"),
        &sent,
        "at least 6: a heartbeat goes to every other member (1.8)",
    );
}
