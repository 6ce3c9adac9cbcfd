//! Tests that oversized input is refused with a message that names it.

use std::fs::File;

use course::WhoseFault;

use crate::workspace::{NODES, Workspace};

const LOG: &str = "progress/log.jsonl";
const JOURNAL: &str = "progress/0123456789abcdef.jsonl";

/// Runs `test` while the file has other contents.
fn with_file(workspace: &Workspace, path: &str, bytes: &str, test: impl FnOnce()) {
    let original = std::fs::read(workspace.root().join(path));
    workspace.write(path, bytes);
    test();
    std::fs::remove_file(workspace.root().join(path)).unwrap();
    if let Ok(bytes) = original {
        workspace.write(path, bytes);
    }
}

#[test]
fn a_file_that_is_too_large_is_refused() {
    let workspace = Workspace::new();
    workspace.start("/bin/sh".as_ref());
    for (path, mib, command) in [
        (LOG, 32, "progress"),
        (JOURNAL, 32, "progress"),
        ("progress.json", 1, "progress"),
        ("progress.json.bad", 1, "progress"),
        ("report.json", 16, "progress --add report.json"),
        ("tools/course.json", 16, "next"),
        ("tools/outline.json", 16, "next"),
        ("tools/exported.json", 16, "next"),
        ("tools/given.json", 16, "reset quorum"),
        ("tools/contracts/quorum.rs", 1, "check"),
        (".this-computer/course.json", 16, "grade"),
        (NODES, 16, "check"),
        ("crates/quorum/tests/mine.rs", 16, "submit"),
    ] {
        with_file(&workspace, path, "", || {
            let file = File::create(workspace.root().join(path)).unwrap();
            file.set_len((mib << 20) + 1).unwrap();
            let limit = format!("limit of {mib} MiB");
            workspace.run(command).expect(2, &[path, &limit]);
            if path.starts_with("tools/") && mib == 16 && !path.contains("outline") {
                let error = workspace.try_update().unwrap_err();
                let message = error.to_string();
                assert!(error.is_usage() && message.contains(&limit), "{message}");
            }
        });
    }
}

#[test]
fn deep_nesting_is_refused() {
    let workspace = Workspace::new();
    let deep = "[".repeat(5000) + &"]".repeat(5000);
    for (path, command) in [
        (LOG, "progress"),
        (JOURNAL, "progress"),
        ("progress.json", "progress"),
        ("report.json", "progress --add report.json"),
        ("tools/course.json", "next"),
        ("tools/contracts/quorum.rs", "check"),
    ] {
        with_file(&workspace, path, &deep, || {
            let expected = [path, "nested deeper than the limit"];
            workspace.run(command).expect(2, &expected);
        });
    }
    let in_a_string = format!(r#"{{"version": 1, "last": "\"{deep}"}}"#);
    workspace.write("progress.json", in_a_string);
    workspace.run("progress").expect(0, &[]);
}

#[test]
fn long_lines_and_too_many_lines_are_refused() {
    let workspace = Workspace::new();
    let long = "0,".repeat(32 << 10) + "0";
    workspace
        .run_with_input("quiz", &long)
        .expect(2, &["a line of the input", "limit of 64 KiB"]);
    workspace.write(LOG, format!("\n{long}"));
    workspace
        .run("progress")
        .expect(2, &["line 2 of progress/log.jsonl", "limit of 64 KiB"]);
    workspace.write(LOG, "\n".repeat(250_001));
    workspace
        .run("progress")
        .expect(2, &[LOG, "limit of 250000 lines"]);
}

#[test]
fn a_source_that_the_grader_would_refuse_is_a_finding() {
    let workspace = Workspace::new();
    workspace.append(NODES, &" ".repeat(1 << 20));
    workspace
        .run("check")
        .expect(1, &["src/nodes.rs", "1 MiB per file"]);
}
