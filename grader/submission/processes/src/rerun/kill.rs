//! Kills a process along with those that it has started, such as the tests of `cargo test`.
//!
//! A process group would be simpler, but Ctrl-C and Ctrl-Z would no longer reach its members.

use std::fs;
use std::process::{Child, Command};

/// Kills `child` and its descendants. Errors are ignored, because any of them may have just ended.
pub(super) fn with_descendants(child: &mut Child) {
    let id = child.id().to_string();
    if cfg!(windows) {
        let _ = Command::new("taskkill")
            .args(["/F", "/T", "/PID", &id])
            .output();
    } else {
        kill_tree(&id);
    }
    let _ = child.kill();
}

fn kill_tree(id: &str) {
    // A stopped process can start no further children, and their ids stay reserved.
    send("STOP", id);
    for child in children(id) {
        kill_tree(&child);
    }
    send("KILL", id);
}

fn send(signal: &str, id: &str) {
    let script = format!("kill -s {signal} {id}");
    let _ = Command::new("/bin/sh").args(["-c", &script]).output();
}

fn children(parent: &str) -> Vec<String> {
    // Small Linux containers have no `pgrep`, and macOS has no `/proc`.
    if cfg!(target_os = "linux") {
        let line = format!("\nPPid:\t{parent}\n");
        let processes = fs::read_dir("/proc").into_iter().flatten().flatten();
        return processes
            .filter_map(|entry| entry.file_name().into_string().ok())
            .filter(|id| {
                fs::read_to_string(format!("/proc/{id}/status"))
                    .is_ok_and(|status| status.contains(&line))
            })
            .collect();
    }
    let Ok(output) = Command::new("pgrep").args(["-P", parent]).output() else {
        return Vec::new();
    };
    let ids = String::from_utf8_lossy(&output.stdout);
    ids.lines().map(str::to_owned).collect()
}
