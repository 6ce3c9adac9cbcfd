//! Three members on a network that loses only the messages to a stopped member.

use std::collections::{HashSet, VecDeque};

use crate::{Disk, Effect, Message, RaftMember, RaftState, Write};

/// The members 1 to 3 with their disks, and the commands that each has applied.
struct Cluster {
    members: Vec<RaftMember>,
    disks: Vec<Disk>,
    applied: Vec<Vec<Vec<u8>>>,
    /// The sender, the receiver and the content of each message in flight.
    messages: VecDeque<(u64, u64, Message)>,
    /// A member that gets neither ticks nor messages.
    stopped: Option<u64>,
}

impl Cluster {
    fn new() -> Self {
        let disk = Disk::new(HashSet::from([1, 2, 3]));
        let members = (1..=3).map(|id| RaftMember::start(id, disk.clone()));
        Self {
            members: members.collect(),
            disks: vec![disk; 3],
            applied: vec![Vec::new(); 3],
            messages: VecDeque::new(),
            stopped: None,
        }
    }

    fn member(&mut self, id: u64) -> &mut RaftMember {
        &mut self.members[id as usize - 1]
    }

    fn perform(&mut self, id: u64, effects: Vec<Effect>) {
        let at = id as usize - 1;
        for effect in effects {
            match effect {
                Effect::Write(write) => save(&mut self.disks[at], write),
                Effect::Send { to, .. } if self.stopped == Some(to) => {}
                Effect::Send { to, message } => self.messages.push_back((id, to, message)),
                Effect::Apply { command, .. } => self.applied[at].push(command),
                // A snapshot in these tests holds a single command.
                Effect::Load(command) => self.applied[at] = vec![command],
            }
        }
    }

    fn propose(&mut self, id: u64, command: &[u8]) {
        let effects = self.member(id).propose(command.to_vec());
        self.perform(id, effects);
    }

    /// Ticks every running member `ticks` times, and delivers all messages after each.
    fn run(&mut self, ticks: usize) {
        let stopped = self.stopped;
        for _ in 0..ticks {
            for id in (1..=3).filter(|&id| stopped != Some(id)) {
                let effects = self.member(id).tick();
                self.perform(id, effects);
            }

            let mut delivered = Vec::new();
            while let Some((from, to, message)) = self.messages.pop_front() {
                delivered.push(format!("{from} to {to}: {message:?}"));
                assert!(
                    delivered.len() < 10_000,
                    "the members should stop sending, but these messages keep repeating:\n  {}",
                    delivered[delivered.len() - 4..].join("\n  ")
                );
                let effects = self.member(to).receive(from, message);
                self.perform(to, effects);
            }
        }
    }

    fn leader(&self) -> Option<u64> {
        (1..=3).find(|&id| self.members[id as usize - 1].state() == RaftState::Leader)
    }
}

fn save(disk: &mut Disk, write: Write) {
    match write {
        Write::Vote {
            current_term,
            voted_for,
        } => {
            disk.current_term = current_term;
            disk.voted_for = voted_for;
        }
        Write::Entries(entries) => {
            let first = entries.first().map_or(u64::MAX, |entry| entry.index);
            disk.entries.retain(|entry| entry.index < first);
            disk.entries.extend(entries);
        }
        Write::Snapshot {
            snapshot,
            members,
            entries,
        } => {
            disk.snapshot = Some(snapshot);
            disk.members = members;
            disk.entries = entries;
        }
    }
}

/// Section 1.6.
#[test_kit::test]
fn a_command_survives_a_restart_of_all_members() {
    let mut cluster = Cluster::new();
    cluster.run(200);
    let leader = cluster.leader().expect("a leader after 2 s");
    cluster.propose(leader, b"x = 1");
    cluster.run(10);
    assert_eq!(
        cluster.applied,
        vec![vec![b"x = 1".to_vec()]; 3],
        "each member should have applied the command once, 10 ticks after it was proposed"
    );

    for id in 1..=3 {
        let disk = cluster.disks[id as usize - 1].clone();
        cluster.members[id as usize - 1] = RaftMember::start(id, disk);
        cluster.applied[id as usize - 1].clear();
    }
    cluster.run(200);
    assert_eq!(
        cluster.applied,
        vec![vec![b"x = 1".to_vec()]; 3],
        "after the restart, each member should apply the command again, once: its entry is on the \
         disks"
    );
}

/// Section 1.8.
#[test_kit::test]
fn a_member_catches_up_from_a_snapshot_under_a_stable_leader() {
    let mut cluster = Cluster::new();
    cluster.run(200);
    let leader = cluster.leader().expect("a leader after 2 s");
    let term = cluster.member(leader).current_term();
    cluster.stopped = (1..=3).find(|&id| id != leader);
    cluster.propose(leader, b"x = 1");
    cluster.run(30);
    let effects = cluster.member(leader).take_snapshot(b"x = 1".to_vec());
    cluster.perform(leader, effects);
    cluster.propose(leader, b"y = 2");

    cluster.stopped = None;
    cluster.run(600);
    assert_eq!(
        cluster.applied,
        vec![vec![b"x = 1".to_vec(), b"y = 2".to_vec()]; 3],
        "after 6 s, the member that was away should have the snapshot and the command after it"
    );
    assert_eq!(
        (cluster.leader(), cluster.member(leader).current_term()),
        (Some(leader), term),
        "a leader whose messages arrive should stay the leader of its term (1.3)"
    );
}

/// Section 1.10.
#[test_kit::test]
fn a_leader_can_remove_itself() {
    let mut cluster = Cluster::new();
    cluster.run(200);
    let leader = cluster.leader().expect("a leader after 2 s");
    let others: HashSet<u64> = (1..=3).filter(|&id| id != leader).collect();
    let member = cluster.member(leader);
    let effects = member.change_members(others.clone());
    assert_eq!(
        member.members().pending_config.as_ref(),
        Some(&others),
        "the leader should use the joint configuration as soon as it has appended it"
    );

    cluster.perform(leader, effects);
    cluster.run(200);
    let successor = cluster.leader().expect("a leader 2 s after the change");
    assert_ne!(
        successor, leader,
        "the removed leader should step down once the change is complete"
    );
    assert_eq!(
        cluster.member(successor).members().current_config,
        others,
        "the new leader should have the final configuration"
    );
}
