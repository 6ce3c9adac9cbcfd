//! Servers whose disk fills up while they run.
#![cfg(target_os = "linux")]

use rustix::process::{Pid, Resource, Rlimit, prlimit};

use crate::trio::{KINDS, Trio};
use crate::wait::eventually;

const FULL: &str = "the disk is full";
const RECOVERED: &str = "the disk has room again";

fn limit_files(trio: &Trio, bytes: Option<u64>) {
    let pid = Pid::from_child(&trio.process(0).child);
    let limit = Rlimit {
        current: bytes,
        maximum: None,
    };
    prlimit(Some(pid), Resource::Fsize, limit).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_and_its_recovery_are_each_reported_once() {
    for kind in KINDS {
        let mut trio = Trio::running(kind).await;
        trio.create(0).await;
        for round in 1..=2 {
            let count = |trio: &Trio, text| trio.process(0).output().matches(text).count();
            // The limit leaves room for the node's output, which goes to a file too.
            limit_files(&trio, Some(2048));
            let is_reported = eventually(async || {
                trio.try_create(0).await;
                count(&trio, FULL) >= round
            });
            assert!(is_reported.await, "{kind:?} does not say `{FULL}`");
            for _ in 0..3 {
                trio.try_create(0).await;
            }

            limit_files(&trio, None);
            let has_recovered = eventually(async || count(&trio, RECOVERED) >= round).await;
            assert!(has_recovered, "{kind:?} does not say `{RECOVERED}`");
            trio.create(0).await;
            let counts = [FULL, RECOVERED].map(|text| count(&trio, text));
            assert_eq!(counts, [round, round], "{}", trio.process(0).output());
        }
        trio.expect_all_writes().await;
    }
}
