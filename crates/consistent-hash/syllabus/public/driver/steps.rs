//! Draws the settings and the steps of a history.

use test_kit::Run;

/// Some of these ids begin with others, or look like the label of a virtual node.
const PLAIN_IDS: [&str; 6] = ["node1", "node2", "node3", "node10", "node11", "node21"];
const ODD_IDS: [&str; 6] = ["db", "DB", "db#a", "db-a", "10.0.0.1:80", "nœud 節点"];

#[derive(Debug)]
pub struct Settings {
    pub virtual_nodes: usize,
    pub replication_factor: usize,
    /// The ring begins with this many members of weight 1, named `node0`, `node1` and so on.
    pub founders: usize,
    /// A key is this text, with a number in the place of `*`.
    key_pattern: String,
}

impl Settings {
    pub fn key(&self, number: usize) -> String {
        self.key_pattern.replace('*', &number.to_string())
    }
}

#[derive(Clone)]
pub enum Change {
    /// A node is added with this id and weight. It may be a member already.
    Add(String, u32),
    /// A node is removed. It may not be a member.
    Remove(String),
    /// A node joins whose id is new.
    Grow,
    /// The member at this place in the order of the ids leaves.
    Shrink(usize),
}

/// The changes between two checks.
pub type Step = Vec<Change>;

/// Returns the seed, by which the unusual settings take turns, so that no few runs miss one by chance.
/// When a failing history is shrunk, this is drawn again as 0, which selects the plainest setting.
fn turn(run: &Run) -> u64 {
    if run.draw(0..=u64::MAX) == 0 {
        0
    } else {
        run.seed()
    }
}

pub fn draw_history(run: &Run) -> (Settings, Vec<Step>) {
    let long_text = "region/rack/".repeat(7);
    let key_patterns = [
        "key_*".to_owned(),
        "*".to_owned(),
        format!("{long_text}*"),
        format!("clé */{long_text}"),
    ];
    let mut settings = Settings {
        virtual_nodes: run.setting(150) as usize,
        replication_factor: run.setting(3) as usize,
        founders: run.pick(&[0, 1, 2, 3]),
        key_pattern: run.pick(&key_patterns),
    };
    let small_ring = (run.pick(&[1, 2, 4]), run.pick(&[2, 3, 5]));
    let size_turn = turn(run);
    let ids = match turn(run) % 4 {
        1 => ODD_IDS.map(str::to_owned),
        2 => PLAIN_IDS.map(|id| format!("{long_text}{id}")),
        _ => PLAIN_IDS.map(str::to_owned),
    };

    let heavy = run.pick(&[2, 2, 3, 12, 300]);
    let draw_change = || match run.number(1..=10) {
        1..=4 => Change::Add(run.pick(&ids), run.pick(&[1, 1, 1, 2, heavy])),
        5..=6 => Change::Remove(run.pick(&ids)),
        7 => Change::Grow,
        _ => Change::Shrink(run.number(0..=999)),
    };
    let steps = run.history(8, || {
        let len = run.pick(&[1, 1, 1, 2]);
        (0..len).map(|_| draw_change()).collect()
    });

    // Few positions leave wide arcs, and make long histories and large clusters affordable.
    if steps.len() > 100 || size_turn % 3 == 1 {
        (settings.virtual_nodes, settings.replication_factor) = small_ring;
    }
    match size_turn % 30 {
        7 => (settings.founders, settings.replication_factor) = (70, 66),
        13 => settings.founders = 300,
        _ => {}
    }
    (settings, steps)
}
