//! Random runs with restarts, and with deltas that are cut, late or repeated.

use rand::RngExt;
use rand::rngs::SmallRng;

use super::network::{Action, KEYS, NODES, Name, ROOM_FOR_ALL, Step, peers_of, play};
use super::runner::{Outcome, for_seeds, pick};

/// Section 1.3, hints 1 and 3.
#[test]
fn copies_get_every_change_despite_faults() {
    for_seeds(150, |random| {
        let mut steps = random_steps(random);
        steps.retain(|step| !matches!(step.action, Action::Delete { .. } | Action::Purge { .. }));
        check(steps)
    });
}

/// Section 1.4.
#[test]
fn deleted_keys_stay_deleted_despite_faults() {
    for_seeds(500, |random| check(random_steps(random)));
}

/// Section 1.4.
#[test]
fn deleted_keys_stay_deleted_however_late_deltas_arrive() {
    for_seeds(100, |random| {
        let mut steps = Vec::new();
        for key in KEYS {
            push(&mut steps, "api", Action::Set { key, value: "0" });
        }
        add_requests(&mut steps);
        for _ in 0..2 {
            let key = pick(random, &KEYS);
            push(&mut steps, "api", Action::Delete { key });
            add_requests(&mut steps);
            let before = next_time(&steps);
            push(&mut steps, "api", Action::Purge { before });
            add_requests(&mut steps);
        }

        // After each restart, `web` receives some of those deltas again, and then catches up.
        let deltas = delta_times(&steps);
        for _ in 0..10 {
            push(&mut steps, "web", Action::Restart);
            for _ in 0..6 {
                let sent_at = pick(random, &deltas);
                push(&mut steps, "web", Action::Receive { sent_at });
            }
            ask_api(&mut steps, ROOM_FOR_ALL);
        }
        check(steps)
    });
}

/// Lets `web` fetch the latest changes, and then, after restarts, a part and all of the state.
fn add_requests(steps: &mut Vec<Step>) {
    ask_api(steps, ROOM_FOR_ALL);
    for room in [1, ROOM_FOR_ALL] {
        push(steps, "web", Action::Restart);
        ask_api(steps, room);
    }
}

fn ask_api(steps: &mut Vec<Step>, room: usize) {
    push(steps, "web", Action::Ask { peer: "api", room });
}

/// Returns the times at which deltas were sent.
fn delta_times(steps: &[Step]) -> Vec<u64> {
    steps
        .iter()
        .filter(|step| matches!(step.action, Action::Ask { .. }))
        .map(|step| step.time)
        .collect()
}

/// Alternates between changes and gossip, so that the copies fall behind by different amounts.
fn random_steps(random: &mut SmallRng) -> Vec<Step> {
    let mut steps = Vec::new();
    for key in KEYS {
        push(&mut steps, "api", Action::Set { key, value: "0" });
    }
    for _ in 0..4 {
        for _ in 0..random.random_range(2..7) {
            add_gossip(&mut steps, random);
        }
        for _ in 0..random.random_range(1..5) {
            add_changes(&mut steps, random);
        }
    }
    steps
}

/// Time starts well above the first generation, which is 1.
fn next_time(steps: &[Step]) -> u64 {
    steps.last().map_or(10, |step| step.time + 1)
}

fn push(steps: &mut Vec<Step>, node: Name, action: Action) {
    let time = next_time(steps);
    steps.push(Step { time, node, action });
}

fn add_changes(steps: &mut Vec<Step>, random: &mut SmallRng) {
    // Most changes happen at one node, so that they affect each other.
    let node = if random.random_bool(0.7) {
        "api"
    } else {
        pick(random, &NODES)
    };
    let key = pick(random, &KEYS);
    let value = pick(random, &["", "1", "2", "3"]);
    match random.random_range(0..7) {
        0..3 => push(steps, node, Action::Set { key, value }),
        3..6 => push(steps, node, Action::Delete { key }),
        _ => {
            push(steps, node, Action::Restart);
            for key in &KEYS[pick(random, &[0, 1, 2, 4])..] {
                push(steps, node, Action::Set { key, value });
            }
        }
    }
    if random.random_bool(0.4) {
        let before = next_time(steps) - pick(random, &[0, 0, 2, 8]);
        push(steps, node, Action::Purge { before });
    }
}

fn add_gossip(steps: &mut Vec<Step>, random: &mut SmallRng) {
    let node = pick(random, &["api", "web", "web", "web", "db", "db"]);
    let peer = pick(random, &peers_of(node));
    let room = pick(random, &[1, 1, 2, ROOM_FOR_ALL]);
    let deltas = delta_times(steps);
    match random.random_range(0..11) {
        0 | 1 => push(steps, node, Action::Merge { peer }),
        2 | 3 if !deltas.is_empty() => {
            let sent_at = pick(random, &deltas);
            push(steps, node, Action::Receive { sent_at });
        }
        4 | 5 => {
            // Changes travel in two parts, and all other nodes get only the second.
            push(steps, node, Action::Ask { peer, room: 1 });
            let sent_at = next_time(steps);
            push(steps, node, Action::Ask { peer, room });
            for other in peers_of(node) {
                push(steps, other, Action::Receive { sent_at });
            }
        }
        6 | 7 => {
            // One peer sends the first part, and the other one continues.
            for (peer, room) in peers_of(node).into_iter().zip([1, ROOM_FOR_ALL]) {
                push(steps, node, Action::Ask { peer, room });
            }
        }
        _ => push(steps, node, Action::Ask { peer, room }),
    }
}

/// Plays the steps. If they fail, it reports only those that the failure needs.
fn check(mut steps: Vec<Step>) -> Outcome {
    let Err(mut error) = play(&steps) else {
        return Ok(());
    };
    // Removing one step can make another unnecessary, so make several passes.
    for _ in 0..5 {
        for index in (0..steps.len()).rev() {
            let step = steps.remove(index);
            match play(&steps) {
                Ok(()) => steps.insert(index, step),
                Err(simpler) => error = simpler,
            }
        }
    }
    let lines: Vec<String> = steps.iter().map(Step::to_string).collect();
    Err(format!("{error} The steps were:\n  {}", lines.join("\n  ")))
}
