//! Checks that the starters and handouts agree with each other and with the syllabus.

use std::collections::BTreeSet;
use std::path::Path;

use source_checks::contract::{Contract, differences};
use starter::derive::contract_text;

use crate::{course, read, root, rust_files};

/// The exercises whose handout repeats the starter's doc comments. Other handouts shorten them.
const WITH_SAME_COMMENTS: [&str; 10] = [
    "cap-analyzer",
    "change-feed",
    "cluster-manager",
    "dht-kademlia",
    "distributed-fundamentals",
    "distributed-transactions",
    "order-store",
    "paxos-engine",
    "raft-node",
    "time-and-clocks",
];

/// The syllabus's items that the course has replaced. The errata give the reasons.
const REPLACED: [&str; 15] = [
    "distributed-fundamentals: FailureDetector::timeout",
    "distributed-fundamentals: FailureMode::Partial",
    "openraft-node: Entry::log_id",
    "openraft-node: Entry::payload",
    "openraft-node: impl RaftNetwork<TypeConfig> for NetworkImpl",
    "openraft-node: impl RaftSnapshotBuilder<TypeConfig> for MemStorage",
    "openraft-node: impl RaftStorage<TypeConfig> for MemStorage",
    "cluster-manager: ClusterConfig::election_algorithm",
    "cluster-manager: HealthProbes::last_check",
    "cluster-manager: NodeInfo::last_heartbeat",
    "cluster-manager: NodeInfo::metadata",
    "cluster-manager: NodeInfo::shards",
    "distributed-tracing: impl Drop for SpanGuard",
    "replication-strategies: QuorumNode::data",
    "distributed-transactions: SagaEventStore::append",
];

fn doc_lines(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().map(str::trim);
    lines.filter(|line| line.starts_with("///"))
}

#[test]
fn the_starters_have_all_names_of_the_syllabus() {
    let course = course();
    let mut missing = BTreeSet::new();
    for name in course.written() {
        let exercise = course.exercise(name).unwrap();
        let Ok(syllabus) = Contract::load(&exercise.syllabus_path()) else {
            continue;
        };
        let reference = exercise.reference().unwrap().without_tests();
        let starter = Contract::parse(&contract_text(&reference), Path::new(name)).unwrap();
        let names = starter.paths();
        let changed = differences(&syllabus, &starter).into_iter();
        // The compiler implements these two traits, so a starter has no item for them.
        let is_auto = |path: &str| path.contains("impl Send for") || path.contains("impl Sync for");
        let absent = changed.filter(|path| !names.contains(path) && !is_auto(path));
        missing.extend(absent.map(|path| format!("{name}: {path}")));
    }
    let replaced = BTreeSet::from(REPLACED.map(str::to_owned));
    assert_eq!(missing, replaced, "names of the syllabus without an item");
}

#[test]
fn each_function_in_the_starter_of_a_syllabus_version_has_a_doc_comment() {
    let course = course();
    for name in course.syllabus_exercises() {
        let contract = read(&root().join(format!("spec/{name}/syllabus.rs")));
        let lines = contract.lines().map(str::trim);
        let lines: Vec<&str> = lines.filter(|line| !line.contains("#[")).collect();
        let is_function = |line: &str| {
            line.trim_start_matches("pub ")
                .trim_start_matches("async ")
                .starts_with("fn ")
        };
        let bare: Vec<&str> = lines
            .array_windows()
            .filter(|[above, line]| is_function(line) && !above.starts_with("///"))
            .map(|[_, line]| *line)
            .collect();
        assert!(
            bare.is_empty(),
            "expected doc comments in spec/{name}/syllabus.rs on {bare:#?}"
        );
    }
}

#[test]
fn handout_and_starter_describe_each_item_alike() {
    for exercise in WITH_SAME_COMMENTS {
        let sources = root().join("crates").join(exercise).join("src");
        // The starter keeps the comments of the reference.
        let starter: String = rust_files(&sources).map(|path| read(&path)).collect();
        // The two may wrap their lines differently.
        let starter = doc_lines(&starter).collect::<String>().replace("///", "");
        let contract = read(&root().join(format!("spec/{exercise}/contract.rs")));
        let others: Vec<&str> = doc_lines(&contract)
            .filter(|line| !starter.contains(&line.replace("///", "")))
            .collect();
        assert!(
            others.is_empty(),
            "the handout of `{exercise}` has doc comments that the starter lacks: {others:#?}"
        );
    }
}
