//! Criterion "determinism": the same inputs give the same outputs.

use super::{Core, append, ask, check_eq, command, entries, matches_up_to, member, refusal, vote};

/// Gives the member every kind of input, and returns its outputs as text.
fn history(node: &mut Core) -> Vec<String> {
    let mut told = Vec::new();
    let (answer, outputs) = node.handle_append_entries(append(1, 7, (0, 0), entries(1, &[1]), 1));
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
fn the_same_inputs_give_the_same_outputs_in_the_same_order() {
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
        sent >= 24,
        "The number of AppendEntries that the leader of 7 members sent in a history with four \
         heartbeats",
        &sent,
        "at least 24: each heartbeat goes to six other members (1.8)",
    );
}
