//! Measures how much memory the test process uses.

use std::process::{self, Command};
use std::time::Duration;

/// The pause between two readings. Outside Linux, each of them has to start a program.
pub(crate) const PAUSE: Duration =
    Duration::from_millis(if cfg!(target_os = "linux") { 50 } else { 300 });

/// Returns the resident size of this process, or `None` if the system does not reveal it.
pub(crate) fn resident_mib() -> Option<u64> {
    let id = process::id().to_string();
    let kib = if cfg!(target_os = "linux") {
        let status = std::fs::read_to_string("/proc/self/status").ok()?;
        status.split_once("VmRSS:")?.1.lines().next()?.to_owned()
    } else if cfg!(windows) {
        // The last column looks like "1,234 K", with the separator of the user's language.
        let row = output_of(
            "tasklist",
            &["/NH", "/FO", "CSV", "/FI", &format!("PID eq {id}")],
        )?;
        row.rsplit_once("\",\"")?.1.to_owned()
    } else {
        output_of("ps", &["-o", "rss=", "-p", &id])?
    };
    let digits: String = kib.chars().filter(char::is_ascii_digit).collect();
    Some(digits.parse::<u64>().ok()? / 1024)
}

fn output_of(program: &str, arguments: &[&str]) -> Option<String> {
    let output = Command::new(program).args(arguments).output().ok()?;
    Some(String::from_utf8_lossy(&output.stdout).into_owned())
}
