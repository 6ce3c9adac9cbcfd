//! Helpers that the tests of several exercises share.

use std::process::Command;
use std::time::{Duration, Instant};

use libtest_mimic::Failed;

/// The limit for anything that takes milliseconds on an idle machine.
pub const TIMEOUT: Duration = Duration::from_secs(30);

/// Waits until `holds` returns true.
pub fn eventually(what: &str, mut holds: impl FnMut() -> bool) -> Result<(), Failed> {
    let started = Instant::now();
    while !holds() {
        if started.elapsed() > TIMEOUT {
            return Err(format!("expected {what} within {TIMEOUT:?}").into());
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    Ok(())
}

/// Returns the body of a successful response to a GET request.
pub fn http_get(url: &str) -> Option<String> {
    let request = ureq::get(url).config().proxy(None);
    let request = request.timeout_global(Some(TIMEOUT)).build();
    request.call().ok()?.body_mut().read_to_string().ok()
}

/// Runs a program. Returns whether it succeeded, and its stdout followed by its stderr.
pub fn output(command: &mut Command) -> Result<(bool, String), Failed> {
    let output = command.output()?;
    let text = [output.stdout, output.stderr].concat();
    let text = String::from_utf8_lossy_owned(text);
    Ok((output.status.success(), text))
}

pub fn expect_contains(output: &str, wanted: &[&str]) -> Result<(), Failed> {
    match wanted.iter().find(|wanted| !output.contains(**wanted)) {
        Some(missing) => Err(format!("expected {missing:?} in:\n{output}").into()),
        None => Ok(()),
    }
}
