//! Finds the files and processes that grading has left behind.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::support::{Process, descendants, processes};

/// All files and folders below `folder`.
pub fn files_below(folder: &Path) -> BTreeSet<PathBuf> {
    walkdir::WalkDir::new(folder)
        .into_iter()
        .flatten()
        .map(walkdir::DirEntry::into_path)
        .collect()
}

/// Reads every file below `folder`.
pub fn contents_below(folder: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let files = files_below(folder);
    files
        .into_iter()
        .filter_map(|path| Some((path.clone(), fs::read(&path).ok()?)))
        .collect()
}

/// Returns every process that could belong to a sandbox: our descendants, and orphaned copies of
/// this program with their descendants.
fn sandbox_processes() -> Vec<Process> {
    let me = std::process::id();
    let all = processes();
    let my_program = program_of(me).expect("/proc names this program");
    let is_a_copy = |it: &&Process| it.id != me && program_of(it.id).as_ref() == Some(&my_program);
    let mut found = descendants(me, &all);
    for copy in all.iter().filter(is_a_copy) {
        found.push(copy.clone());
        found.extend(descendants(copy.id, &all));
    }
    found
}

fn program_of(id: u32) -> Option<PathBuf> {
    fs::read_link(format!("/proc/{id}/exe")).ok()
}

/// Waits until no process of ours is left: the kernel may take a moment to end a namespace.
pub fn no_process_is_left() -> Result<(), String> {
    let began = Instant::now();
    loop {
        let left = sandbox_processes();
        if left.is_empty() {
            return Ok(());
        }
        if began.elapsed() > Duration::from_secs(20) {
            return Err(format!("processes are left: {left:?}"));
        }
        std::thread::sleep(Duration::from_millis(10));
    }
}
