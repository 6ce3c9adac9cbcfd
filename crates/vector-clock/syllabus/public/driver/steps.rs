//! Draws the settings and the steps of a history.

use test_kit::Run;

use crate::NodeId;

/// Ids that a careless comparison or encoding confuses.
const ODD_IDS: [&str; 12] = [
    "Node1",
    "node1",
    " node1 ",
    "node11",
    "1",
    "01",
    "10.0.0.1:80",
    "[::1]:80",
    "a=1,b=2;c|d",
    "{\"a\\\": 1}",
    "nœud-節点",
    "two\nlines\t",
];

#[derive(Debug)]
pub struct Settings {
    pub ids: Vec<NodeId>,
    /// The number of events that each node has had before the history begins.
    pub earlier_events: u64,
    /// The number of further nodes that the first node has already heard of.
    pub bystanders: usize,
}

#[derive(Clone, Copy)]
pub enum Action {
    Tick,
    /// The node gets the clock of an event of `sender`, who has had `delay` events since.
    Receive {
        sender: usize,
        delay: usize,
    },
    /// The node starts with a new clock, and merges the one that it has saved.
    Restart,
    /// The node goes on with the clock that it has saved, and ticks.
    Reload,
}

/// A node's index, and what it does.
pub type Step = (usize, Action);

/// Returns the seed, by which the unusual settings take turns, so that no few runs miss one by chance.
/// When a failing history is shrunk, this is drawn again as 0, which selects the plainest setting.
fn turn(run: &Run) -> u64 {
    if run.draw(0..=u64::MAX) == 0 {
        0
    } else {
        run.seed()
    }
}

/// Passes a message along some nodes, the last of which sends it to all others. The clocks of those
/// receivers then differ in nothing but one node's name, which random steps hardly ever achieve.
fn draw_broadcast(run: &Run, count: usize) -> Vec<Step> {
    let mut receivers: Vec<usize> = (0..count).collect();
    let mut sender = receivers.remove(run.number(0..=count - 1));
    let mut steps = vec![(sender, Action::Tick)];
    for _ in 0..run.number(1..=count - 3) {
        let next = receivers.remove(run.number(0..=receivers.len() - 1));
        steps.push((next, Action::Receive { sender, delay: 0 }));
        sender = next;
    }
    let receive = |node| (node, Action::Receive { sender, delay: 0 });
    steps.extend(receivers.into_iter().map(receive));
    steps
}

pub fn draw_history(run: &Run, allows_wide_clocks: bool) -> (Settings, Vec<Step>) {
    let is_wide = allows_wide_clocks && turn(run) % 20 == 16;
    let has_broadcast = turn(run) % 3 == 1;
    let usual_count = run.pick(&[2, 3, 3, 4, 6]);
    let count = if has_broadcast { 6 } else { usual_count };
    // Each of the odd ids takes a turn as the first.
    let name_turn = turn(run);
    let first = name_turn as usize / 2;
    let name = |index: usize| match name_turn % 10 {
        1 | 3 | 5 | 7 => ODD_IDS[(first + index) % ODD_IDS.len()].to_owned(),
        8 => format!("{}{index}", "very.".repeat(60)),
        _ => char::from(b'A' + index as u8).to_string(),
    };
    let settings = Settings {
        ids: (0..count).map(name).collect(),
        earlier_events: match turn(run) % 20 {
            // The counts soon outgrow this many bits.
            turn @ 10..=14 => (1 << [7, 8, 16, 31, 32][turn as usize - 10]) - 2,
            // An `f64` cannot hold the next count.
            15 => 1 << 53,
            _ => 0,
        },
        bystanders: if is_wide { 300 } else { 0 },
    };

    // Wide clocks take longer to compare.
    let usual = if is_wide { 5 } else { 14 };
    let mut steps = run.history(usual, || {
        let action = match run.number(1..=10) {
            1..=3 => Action::Tick,
            4 => run.pick(&[Action::Restart, Action::Reload]),
            _ => Action::Receive {
                sender: run.number(0..=count - 1),
                delay: run.pick(&[0, 0, 0, 1, 2, 5, 300]),
            },
        };
        (run.number(0..=count - 1), action)
    });
    if has_broadcast {
        steps.splice(..0, draw_broadcast(run, count));
    }
    (settings, steps)
}
