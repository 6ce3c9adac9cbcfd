//! Draws the settings and the steps of a history.

use test_kit::Run;

use super::network::{Network, Topic};
use super::rules::Command;
use crate::NodeId;

#[derive(Debug)]
pub struct Settings {
    pub ids: Vec<NodeId>,
    /// The shortest and the longest election timeout.
    pub timeouts: (u64, u64),
    pub heartbeat_interval: u64,
    /// This node is down when the others start together.
    pub starts_without: Option<NodeId>,
}

#[derive(Clone)]
pub enum Action {
    ElectionTimeout(NodeId),
    /// The node stands for election up to three times, and its heartbeats are lost.
    Campaign(NodeId),
    /// Both nodes stand in the same term, and their heartbeats are lost. The requests of the first
    /// reach its `voters`, and those of the second reach the other reachable nodes.
    Duel {
        rivals: [NodeId; 2],
        voters: Vec<NodeId>,
    },
    /// The node gets the commands and a heartbeat timeout, whether or not it leads.
    Propose(NodeId, Vec<Command>),
    /// Like `Propose`, on the nth newest of the nodes that think that they lead.
    ProposeToLeader(usize, Vec<Command>),
    Wait,
    /// Earlier messages arrive again, or at last. Their ages count from the newest.
    Resend(Topic, Vec<usize>),
}

pub type Step = (Action, Network);

fn draw_settings(run: &Run) -> Settings {
    let min = run.setting(150);
    let mut settings = Settings {
        ids: vec![1, 2, 3],
        timeouts: (min, 2 * min),
        heartbeat_interval: min / 3,
        starts_without: None,
    };
    if !run.has_defaults() {
        settings.ids = run.pick(&[
            vec![1, 2, 3, 4, 5, 6, 7],
            vec![65, 7, 70_000, 64, 300, 12, 9],
        ]);
        settings
            .ids
            .truncate(run.pick(&[3, 2, 4, 4, 5, 5, 5, 5, 6, 7]));
        settings.timeouts.1 = min * run.pick(&[2, 2, 4]);
        settings.heartbeat_interval = min / run.pick(&[3, 3, 10]);
    }
    settings
}

fn draw_network(run: &Run, ids: &[NodeId], percent: u64) -> Network {
    Network {
        reachable: ids
            .iter()
            .copied()
            .filter(|_| run.chance(percent))
            .collect(),
        slow: run.chance(20).then(|| run.pick(ids)),
        carries_entries: true,
    }
}

/// Draws commands, which are often equal to earlier ones.
fn draw_commands(run: &Run, count: usize) -> Vec<Command> {
    let max = run.pick(&[1, 999]);
    (0..count).map(|_| run.draw(0..=max) as Command).collect()
}

fn draw_step(run: &Run, ids: &[NodeId]) -> Step {
    let id = run.pick(ids);
    let commands = draw_commands(run, run.pick(&[0, 1, 1, 2, 3]));
    let topic = run.pick(&[Topic::Votes, Topic::Entries]);
    let ages = (0..run.number(1..=4)).map(|_| run.number(0..=run.pick(&[8, 20, 99])));
    let (action, percent) = match run.number(1..=20) {
        1..=3 => (Action::ElectionTimeout(id), 50),
        4..=7 => (Action::Campaign(id), 75),
        8 => (Action::Propose(id, commands), 50),
        9..=13 => (Action::ProposeToLeader(0, commands), run.pick(&[20, 60])),
        14 => (Action::ProposeToLeader(1, commands), 60),
        15..=16 => (Action::Wait, 75),
        _ => (Action::Resend(topic, ages.collect()), 100),
    };
    (action, draw_network(run, ids, percent))
}

/// Draws elections in which one candidate gets too few votes each time, while its rival gets all
/// the others in the last one. A candidate that counts any vote wrongly then leads that term too.
fn draw_duels(run: &Run, ids: &[NodeId]) -> Vec<Step> {
    let mut others = ids.to_vec();
    let rivals = [(); 2].map(|()| others.remove(run.number(0..=others.len() - 1)));
    let reaching = |reachable: &[NodeId], slow| Network {
        reachable: reachable.to_vec(),
        slow,
        carries_entries: false,
    };
    // With its own vote, the candidate is one short of a majority.
    let max_voters = ids.len() / 2 - 1;
    let duel = |count: usize| {
        let mut voters = others.clone();
        while voters.len() > count {
            voters.remove(run.number(0..=voters.len() - 1));
        }
        Action::Duel { rivals, voters }
    };

    let mut steps = Vec::new();
    for _ in 0..run.number(1..=3) {
        let slow = run.chance(25).then(|| run.pick(ids));
        steps.push((duel(max_voters), reaching(&[], slow)));
        // The candidate may also be a follower between two of its elections.
        if run.chance(25) {
            steps.push((
                Action::ElectionTimeout(rivals[1]),
                reaching(&rivals[..1], None),
            ));
        }
    }
    // This leaves the rival a bare majority.
    let spare_voters = (ids.len() - 1) / 2;
    steps.push((
        duel(spare_voters.saturating_sub(1)),
        reaching(&others, None),
    ));
    let ages = (0..4 * ids.len()).filter(|_| run.chance(60));
    steps.push((
        Action::Resend(Topic::Votes, ages.collect()),
        reaching(&[], None),
    ));
    steps
}

/// Draws two nodes with neighbouring ids, which start together without the third. Only their
/// timeouts can end the split vote, and any earlier step would hide it if they drew the same ones.
pub fn draw_cold_start(run: &Run) -> (Settings, Vec<Step>) {
    let first = run.seed() / 2;
    let settings = Settings {
        ids: vec![first, first + 1, first + 2],
        timeouts: (150, 300),
        heartbeat_interval: 50,
        starts_without: Some(first + 2 - run.seed() % 2),
    };
    (settings, Vec::new())
}

pub fn draw_history(run: &Run) -> (Settings, Vec<Step>) {
    let settings = draw_settings(run);
    let ids = &settings.ids;

    // While the logs are empty, any node can win.
    let mut steps = Vec::new();
    if run.seed() % 2 == 1 {
        steps.extend(draw_duels(run, ids));
    }

    // Then the logs diverge, as in the paper's Figure 7: few nodes hear of each leader's entries.
    let has_backlog = run.seed() % 50 == 14;
    for term in 0..run.number(usize::from(has_backlog)..=5) {
        let is_backlog = has_backlog && term == 0;
        let count = run.number(if is_backlog { 1100..=1300 } else { 1..=4 });
        let write = Action::ProposeToLeader(0, draw_commands(run, count));
        let percent = if is_backlog { 100 } else { 80 };
        steps.push((
            Action::Campaign(run.pick(ids)),
            draw_network(run, ids, percent),
        ));
        steps.push((write, draw_network(run, ids, 25)));
    }
    steps.extend(run.history(if has_backlog { 3 } else { 15 }, || draw_step(run, ids)));
    (settings, steps)
}
