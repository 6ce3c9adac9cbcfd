//! What can go wrong with the nodes and their folders.
//!
//! A mishap gives the damaged nodes every chance to do harm, but stays within the limits that the
//! guide states: one node keeps its data, and an older copy starts while its witness runs.

use std::fs;
use std::path::PathBuf;

use rand::RngExt;

use super::{Operator, Roles};
use crate::trio::{Kind, others};
use crate::wait::eventually;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mishap {
    /// One node starts with an empty folder.
    EmptyFolder,
    /// Two nodes start with empty folders, while the third is down.
    TwoEmptyFolders,
    /// A node starts from an older copy of its folder, or of only its data file.
    OlderCopy,
    /// The data file is truncated, partly zeroed or missing.
    DamagedFile,
    /// Random nodes are killed, and two of them may get each other's folders.
    Crash,
    /// The operator gives each node a new disk in turn, over slow links. In a feed, a follower is
    /// promoted instead, whatever its position.
    Maintenance,
}

impl Mishap {
    /// A history begins with the mishap at the remainder of its seed.
    pub(super) const ALL: [Self; 6] = [
        Self::Maintenance,
        Self::TwoEmptyFolders,
        Self::OlderCopy,
        Self::EmptyFolder,
        Self::DamagedFile,
        Self::Crash,
    ];
}

#[derive(Default)]
pub(super) struct Backup {
    files: Vec<(PathBuf, Vec<u8>)>,
    /// Whether it is the whole folder of a stopped node, which its peers notice even after a crash.
    is_clean: bool,
}

impl Operator {
    /// Copies the files that `mishap` will restore, from a node that is stopped or just paused.
    pub(super) async fn back_up(&mut self, mishap: Mishap, node: usize) -> Backup {
        if mishap != Mishap::OlderCopy {
            return Backup::default();
        }
        let is_stopped = self.rng.random();
        let is_whole = self.rng.random_ratio(2, 3);
        self.log(&format!("backup: stopped {is_stopped}, whole {is_whole}"));
        match is_stopped {
            true => self.trio.stop(node),
            false => self.trio.process(node).pause(),
        }
        let paths = fs::read_dir(self.trio.data(node)).unwrap();
        let files = paths
            .map(|entry| entry.unwrap().path())
            .filter(|path| is_whole || *path == self.trio.data_file(node))
            .map(|path| (path.clone(), fs::read(path).unwrap()))
            .collect();
        match is_stopped {
            true => self.trio.start(node).await,
            false => self.trio.process(node).resume(),
        }
        // Otherwise, the other two could take all writes before this one is back.
        self.recover().await;
        Backup {
            files,
            is_clean: is_stopped && is_whole,
        }
    }

    pub(super) async fn inflict(&mut self, mishap: Mishap, roles: Roles, backup: Backup) {
        let Roles {
            victim,
            witness,
            straggler,
        } = roles;
        let is_feed = self.trio.kind == Kind::Feed;
        match mishap {
            Mishap::EmptyFolder => {
                self.trio.stop(witness);
                self.take_folder(victim);
                self.expose(&[straggler, victim]).await;
            }
            Mishap::TwoEmptyFolders => {
                self.trio.stop_all();
                // A feed needs a complete copy, whereas the others ask before they lose one.
                let second = match is_feed || self.rng.random() {
                    true => straggler,
                    false => witness,
                };
                self.take_folder(victim);
                self.take_folder(second);
                self.expose(&[victim, second]).await;
            }
            Mishap::OlderCopy => self.restore(backup, roles).await,
            Mishap::DamagedFile => {
                self.trio.stop(victim);
                self.trio.stop(witness);
                self.damage(victim);
                self.expose(&[straggler, victim]).await;
            }
            Mishap::Crash => {
                self.trio.stop(victim);
                for node in others(victim) {
                    if self.rng.random() {
                        self.trio.stop(node);
                    }
                }
                if self.rng.random() {
                    self.trio.stop(straggler);
                    self.trio.swap_folders(victim, straggler);
                    self.trio.expect_refusal(victim, "its own folder").await;
                    self.trio.swap_folders(victim, straggler);
                }
            }
            Mishap::Maintenance if is_feed => {
                self.trio.stop_all();
                self.trio.leader = straggler;
                self.expose(&[straggler]).await;
            }
            Mishap::Maintenance => self.replace_disks([victim, witness, straggler]).await,
        }
    }

    /// Takes a node's folder away. Either `--data-dir` is wrong, or the data is really lost.
    fn take_folder(&mut self, node: usize) {
        self.trio.stop(node);
        let folder = self.trio.move_aside(node);
        if self.rng.random_ratio(1, 3) {
            self.right_folders[node] = Some(folder);
        } else {
            self.lost.insert(node);
        }
    }

    async fn restore(&mut self, backup: Backup, roles: Roles) {
        if self.trio.kind != Kind::Feed {
            // This write needs the victim, so the witness has seen it get further than the backup.
            self.trio.stop(roles.straggler);
            self.trio.create(roles.witness).await;
        }
        self.trio.stop(roles.victim);
        if self.rng.random_ratio(1, 3) {
            let latest = self.trio.move_aside(roles.victim);
            fs::create_dir(self.trio.data(roles.victim)).unwrap();
            for file in fs::read_dir(&latest).unwrap().map(Result::unwrap) {
                let copy = self.trio.data(roles.victim).join(file.file_name());
                fs::copy(file.path(), copy).unwrap();
            }
            self.right_folders[roles.victim] = Some(latest);
        } else {
            self.lost.insert(roles.victim);
        }
        for (path, bytes) in backup.files {
            fs::write(path, bytes).unwrap();
        }

        if self.trio.kind == Kind::Feed {
            // The leader overtakes its followers before they are back.
            self.trio.stop_all();
            for _ in 0..8 {
                self.expose(&[roles.victim]).await;
            }
            return;
        }
        if backup.is_clean && self.rng.random() {
            self.trio.restart(roles.witness, "").await;
        }
        self.trio.slow_links(self.rng.random());
        self.expose(&[roles.straggler, roles.victim]).await;
        self.trio.slow_links(false);
        let is_refused = !self.trio.running_nodes().contains(&roles.victim);
        assert!(is_refused, "the older copy runs: {}", self.trio.outputs());
    }

    fn damage(&mut self, node: usize) {
        self.lost.insert(node);
        let file = self.trio.data_file(node);
        let mut bytes = fs::read(&file).unwrap();
        // Most of a small redb file is unused, so aim at a byte that holds data.
        let used: Vec<usize> = (0..bytes.len()).filter(|&at| bytes[at] != 0).collect();
        let at = used[self.rng.random_range(0..used.len())];
        match self.rng.random_range(0..4) {
            0 => return fs::remove_file(file).unwrap(),
            1 => bytes.truncate(at),
            2 => bytes[at..].fill(0),
            _ => bytes.iter_mut().skip(at).take(512).for_each(|it| *it = 0),
        }
        fs::write(file, bytes).unwrap();
    }

    /// Goes on to the next disk as soon as a node says that it has joined.
    async fn replace_disks(&mut self, nodes: [usize; 3]) {
        // A Raft node's rejoin needs an election, which slow links would prevent.
        let is_slow = self.trio.kind == Kind::Orders;
        for node in nodes {
            self.log(&format!("node {node} gets a new disk"));
            self.trio.slow_links(is_slow);
            self.trio.stop(node);
            self.trio.move_aside(node);
            self.lost = [node].into();
            self.trio.restart(node, "--rejoin").await;
            let has_joined = eventually(async || {
                self.follow_advice().await;
                let output = self.trio.process(node).output();
                if output.contains("being refilled") && !output.contains("has joined") {
                    self.trio.slow_links(false);
                }
                output.contains("has joined")
            });
            assert!(has_joined.await, "{}", self.trio.outputs());
        }
        self.trio.slow_links(false);
    }

    /// Starts `nodes`, and has the last of them accept a write unless it refuses or waits.
    async fn expose(&mut self, nodes: &[usize]) {
        for &node in nodes {
            let _ = self.trio.try_start(node).await;
        }
        if self.trio.kind == Kind::Feed {
            let leader = self.trio.leader;
            let is_reached = nodes.contains(&leader) && self.rng.random_ratio(2, 3);
            if is_reached && self.trio.try_create(leader).await {
                self.stray_orders.push(self.trio.last_path());
            }
            return;
        }
        let node = *nodes.last().unwrap();
        let has_decided = eventually(async || {
            !self.trio.running_nodes().contains(&node)
                || self.trio.process(node).output().contains("note: ")
                || self.trio.try_create(node).await
        });
        assert!(has_decided.await, "{}", self.trio.outputs());
    }
}
