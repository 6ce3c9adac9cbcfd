//! What a failed run leaves behind. It has no seed, so it could not be repeated.

use std::fs;

use anyhow::Result;
use tempfile::TempDir;

use super::load::Load;
use crate::options::Options;
use crate::text::Portable;

const MAX_PANIC_LINES: usize = 10;
const MAX_LAST_LINES: usize = 3;

/// Lists the run's faults, and keeps its `folder`, to which it adds the history.
pub(crate) fn keep<S: Portable>(load: &Load<'_, S>, folder: TempDir) -> Result<()> {
    if !load.faults.is_empty() {
        println!("faults of this run:");
    }
    for fault in &load.faults {
        println!("  - {fault}");
    }
    let folder = folder.keep();
    fs::write(folder.join("history.txt"), &load.history)?;
    println!(
        "The history, and each node's output and file, are kept in {}",
        folder.display()
    );
    Ok(())
}

/// Shows the lines of each node's output that are most likely to explain a stall or a death.
pub(crate) fn print_outputs(options: &Options) {
    for id in 1..=options.addresses.len() as u64 {
        let bytes = fs::read(options.output_file(id)).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        let lines: Vec<&str> = text.lines().collect();
        let (start, count) = match lines.iter().position(|line| line.contains(" panicked at ")) {
            Some(panic) => (panic, MAX_PANIC_LINES),
            None => (lines.len().saturating_sub(MAX_LAST_LINES), MAX_LAST_LINES),
        };
        let lost_packet = lines[..start].iter().find(|it| it.contains(" a packet: "));

        println!("from the output of node {id}:");
        for line in lost_packet
            .into_iter()
            .chain(lines[start..].iter().take(count))
        {
            println!("  {line:.1000}");
        }
    }
}
