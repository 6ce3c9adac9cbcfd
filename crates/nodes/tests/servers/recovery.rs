//! Follows the guide's recovery procedures on nodes that hold different data.
//!
//! `RECOVERY_SEEDS=0..50` selects other seeds. A seed decides the steps, but not their timing.

use std::fs;
use std::ops::Range;
use std::path::PathBuf;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use crate::trio::{KINDS, Kind, Trio, others};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Damage {
    TruncatedFile,
    ZeroedFile,
    MissingFile,
    OutdatedFile,
    SwappedFolders,
    EmptiedFolder,
    OutdatedFolder,
}

const DAMAGES: [Damage; 7] = [
    Damage::TruncatedFile,
    Damage::ZeroedFile,
    Damage::MissingFile,
    Damage::OutdatedFile,
    Damage::SwappedFolders,
    Damage::EmptiedFolder,
    Damage::OutdatedFolder,
];

impl Damage {
    /// Whether the guide says that the operator has to notice this damage.
    fn is_undetectable(self, kind: Kind) -> bool {
        match self {
            Self::OutdatedFolder => true,
            Self::OutdatedFile => kind != Kind::Orders,
            _ => false,
        }
    }
}

fn seeds() -> Range<usize> {
    let Ok(range) = std::env::var("RECOVERY_SEEDS") else {
        return 0..2 * DAMAGES.len();
    };
    let (start, end) = range.split_once("..").expect("a range such as 0..50");
    start.parse().unwrap()..end.parse().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs dozens of real clusters"]
async fn the_guide_keeps_every_write_that_it_promises_to_keep() {
    assert!(!seeds().is_empty(), "the range has no seed");
    for seed in seeds() {
        for kind in KINDS {
            let damage = DAMAGES[seed % DAMAGES.len()];
            println!("seed {seed}: {kind:?}, {damage:?}");
            let rng = SmallRng::seed_from_u64(seed as u64);
            let trio = Trio::running(kind).await;
            Run::new(trio, rng).play(damage).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_resort_loses_only_the_writes_that_the_survivor_lacks() {
    for (kind, loss) in [
        (
            Kind::Raft,
            "loses the acknowledged writes that only they had",
        ),
        (
            Kind::Orders,
            "loses the orders and prices that only they had",
        ),
    ] {
        println!("{kind:?}");
        let [first, second, survivor] = [0, 1, 2];
        let mut trio = Trio::running(kind).await;
        // Ten writes leave Raft with both a snapshot and a log.
        for _ in 0..10 {
            trio.create(survivor).await;
        }
        trio.expect_all_writes().await;
        trio.stop(survivor);
        trio.create(first).await;
        trio.stop_all();
        for node in [first, second] {
            fs::remove_file(trio.data_file(node)).unwrap();
            trio.expect_refusal(node, "--rejoin").await;
            fs::remove_dir_all(trio.data(node)).unwrap();
        }

        // The empty nodes are started too early, and found a cluster of their own.
        trio.start(first).await;
        trio.start(second).await;
        trio.expect_admission(first).await;
        trio.expect_admission(second).await;
        trio.expect_stop(survivor, "Keep it. Stop those peers")
            .await;
        for node in [first, second] {
            trio.stop(node);
            fs::remove_dir_all(trio.data(node)).unwrap();
        }

        trio.start(survivor).await;
        trio.restart(first, "--rejoin").await;
        trio.restart(second, "--rejoin").await;
        trio.process(first).expect_output(loss).await;
        trio.process(second).expect_output(loss).await;

        trio.recover(&[first, second], "--rejoin --accept-loss")
            .await;
        trio.expect_last_write_lost(survivor).await;
        trio.create(second).await;
        trio.expect_all_writes().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_copy_survives_the_advice_for_a_damaged_file_beside_it() {
    let only_this = "this file";
    let both = "delete orders.owner and orders.seal";
    for (kind, damaged, advice, deleted) in [
        (Kind::Raft, "owner", only_this, &["owner"][..]),
        (Kind::Raft, "cluster", only_this, &["cluster"]),
        (Kind::Feed, "owner", only_this, &["owner"]),
        (Kind::Orders, "cluster", only_this, &["cluster"]),
        (Kind::Orders, "seal", both, &["owner", "seal"]),
    ] {
        println!("{kind:?}, {damaged}");
        let mut trio = Trio::running(kind).await;
        trio.create(0).await;
        trio.expect_all_writes().await;
        trio.stop_all();
        for node in others(0) {
            fs::remove_dir_all(trio.data(node)).unwrap();
        }
        fs::write(trio.data_file(0).with_extension(damaged), "?").unwrap();

        trio.expect_refusal(0, advice).await;
        for extension in deleted {
            fs::remove_file(trio.data_file(0).with_extension(extension)).unwrap();
        }
        if kind == Kind::Feed {
            trio.start_all().await;
        } else {
            trio.recover(&others(0), "--rejoin --accept-loss").await;
        }
        trio.create(0).await;
        trio.expect_all_writes().await;
    }
}

struct Run {
    trio: Trio,
    rng: SmallRng,
    /// The node whose folder is damaged.
    victim: usize,
    /// The only other node that has the latest writes.
    intact: usize,
    /// The node that misses them.
    behind: usize,
}

impl Run {
    fn new(trio: Trio, mut rng: SmallRng) -> Self {
        let behind = rng.random_range(1..3);
        let mut rest = others(behind);
        rest.rotate_left(rng.random_range(0..2));
        let [victim, intact] = rest;
        Self {
            trio,
            rng,
            victim,
            intact,
            behind,
        }
    }

    async fn play(mut self, damage: Damage) {
        self.write(6..12).await;
        self.trio.expect_all_writes().await;
        let backup = self.back_up().await;
        self.diverge().await;

        self.trio.stop(self.victim);
        if self.rng.random() {
            self.trio.stop(self.intact);
        }
        self.inflict(damage, backup);

        if damage.is_undetectable(self.trio.kind) {
            self.rebuild().await;
        } else if damage == Damage::EmptiedFolder {
            // The node gets every chance to do harm while the only intact copy is away.
            self.trio.stop(self.intact);
            self.trio.start(self.behind).await;
            if self.trio.kind != Kind::Feed || self.trio.leader == self.victim {
                self.trio.expect_stop(self.victim, "Check --data-dir").await;
            }
            self.rebuild().await;
        } else if let Err(error) = self.trio.try_start(self.victim).await {
            println!("  {}", error.lines().next().unwrap_or_default());
            if error.contains("needs its own folder") {
                self.trio.swap_folders(self.victim, self.behind);
            } else {
                assert!(error.contains("an empty folder"), "no advice in: {error}");
                self.rebuild().await;
            }
        } else {
            // The damage may have hit only unused space. If not, the node gets every chance to
            // spread it while the only intact copy is away.
            println!("  the node starts");
            self.trio.stop(self.intact);
            self.trio.try_create(self.victim).await;
            self.trio.start(self.behind).await;
            if self.trio.kind == Kind::Raft {
                self.write(1..3).await;
            }
        }

        self.trio.start_all().await;
        self.write(1..3).await;
        self.trio.expect_all_writes().await;
    }

    fn writer(&self) -> usize {
        match self.trio.kind {
            Kind::Feed => self.trio.leader,
            Kind::Raft | Kind::Orders => self.victim,
        }
    }

    async fn write(&mut self, count: Range<usize>) {
        for _ in 0..self.rng.random_range(count) {
            self.trio.create(self.writer()).await;
        }
    }

    async fn back_up(&mut self) -> Vec<(PathBuf, Vec<u8>)> {
        self.trio.stop(self.victim);
        let files = fs::read_dir(self.trio.data(self.victim)).unwrap();
        let paths = files.map(|file| file.unwrap().path());
        let backup = paths
            .map(|path| (path.clone(), fs::read(path).unwrap()))
            .collect();
        self.trio.start(self.victim).await;
        backup
    }

    async fn diverge(&mut self) {
        self.trio.stop(self.behind);
        // A follower that misses a promotion keeps the highest number, but in an older feed.
        if self.trio.kind == Kind::Feed && self.rng.random() {
            self.trio.promote(self.victim).await;
        }
        self.write(1..5).await;
        let record = self.rng.random_range(0..6);
        self.trio.update(self.writer(), record).await;
        // A feed promises to keep only what a follower has fetched.
        if self.trio.kind == Kind::Feed {
            self.trio.expect_all_writes().await;
        }
    }

    fn inflict(&mut self, damage: Damage, backup: Vec<(PathBuf, Vec<u8>)>) {
        let file = self.trio.data_file(self.victim);
        let mut bytes = fs::read(&file).unwrap();
        // Most of a small redb file is unused, so aim at a byte that holds data.
        let used: Vec<usize> = (0..bytes.len()).filter(|&at| bytes[at] != 0).collect();
        let at = used[self.rng.random_range(0..used.len())];
        match damage {
            Damage::TruncatedFile => fs::write(file, &bytes[..at]).unwrap(),
            Damage::ZeroedFile => {
                let len = if self.rng.random() { 512 } else { bytes.len() };
                let end = bytes.len().min(at + len);
                bytes[at..end].fill(0);
                fs::write(file, bytes).unwrap();
            }
            Damage::MissingFile => fs::remove_file(file).unwrap(),
            Damage::SwappedFolders => self.trio.swap_folders(self.victim, self.behind),
            Damage::EmptiedFolder => self.empty_folder(),
            Damage::OutdatedFile | Damage::OutdatedFolder => {
                for (path, bytes) in backup {
                    if path == file || damage == Damage::OutdatedFolder {
                        fs::write(path, bytes).unwrap();
                    }
                }
            }
        }
    }

    fn empty_folder(&self) {
        fs::remove_dir_all(self.trio.data(self.victim)).unwrap();
        fs::create_dir(self.trio.data(self.victim)).unwrap();
    }

    /// Takes the steps in "Recover a damaged node".
    async fn rebuild(&mut self) {
        self.empty_folder();
        let trio = &mut self.trio;
        if trio.kind == Kind::Feed {
            trio.start(self.intact).await;
            trio.start(self.behind).await;
            if trio.leader == self.victim {
                let best = trio.best_follower().await;
                println!("  node {best} is promoted");
                trio.promote(best).await;
            }
            trio.start(self.victim).await;
        } else {
            trio.recover(&[self.victim], "--rejoin").await;
        }
        // A Raft cluster must survive the loss of the intact node as soon as the other is back.
        if trio.kind == Kind::Raft {
            trio.stop(self.intact);
        }
        self.write(1..3).await;
    }
}
