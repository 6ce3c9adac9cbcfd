//! Takes the real course's route to Raft with the reference solutions, up to `chaos-raft`.

use std::net::TcpListener;
use std::path::Path;

use course::Course;

use crate::workspace::{Answer, cargo_in, checkout};

fn cargo(folder: &Path, line: &str) -> Answer {
    let answer = Answer::of(&mut cargo_in(folder, line));
    answer.expect_no("warning");
    answer
}

#[test]
#[ignore = "builds the commands and a server from nothing"]
fn the_route_ends_in_a_store_whose_history_is_checked() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path().join("raft");
    let start = Answer::of(cargo_in(checkout(), "xtask start --plan raft").arg(&root));
    start.expect(0, &["Begin with crates/raft-core/LESSON.md"]);
    cargo(&root, "check --workspace --all-targets").expect(0, &[]);

    let course = Course::find(checkout()).unwrap();
    for name in ["raft-core", "raft-node"] {
        let solution = folder.path().join(name);
        starter::export::write_solution(&course, name, &solution).unwrap();
        let sources = root.join("crates").join(name).join("src");
        std::fs::remove_file(solution.join(".gitignore")).unwrap();
        test_support::files::copy_texts(&solution, &sources, &str::to_owned);
    }
    cargo(&root, "xtask check raft-core --step 3").expect(0, &["You now have an election"]);

    let listeners = [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let addresses = listeners.map(|listener| listener.local_addr().unwrap().to_string());
    let chaos = format!(
        "run --bin chaos-raft -- --duration 10s --cluster {}",
        addresses.join(",")
    );
    // A busy machine may miss the limits on availability, so the exit code is left open.
    let report = cargo(&root, &chaos).text;
    assert!(
        report.contains("ok      all prices read are explained"),
        "{report}"
    );
}
