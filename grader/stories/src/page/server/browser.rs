//! Opens the page in the user's browser.

use std::process::{Command, Stdio};

/// Tries to open the address. Errors are ignored, because the address has been printed too.
pub(super) fn open(address: &str) {
    let (program, arguments): (_, &[&str]) = match std::env::consts::OS {
        "macos" => ("open", &[]),
        "windows" => ("rundll32", &["url.dll,FileProtocolHandler"]),
        _ => ("xdg-open", &[]),
    };
    let mut command = detached(program);
    command.args(arguments).arg(address);
    std::thread::spawn(move || command.status().ok());
}

/// Prepares a command in its own process group. `xdg-open` may turn into the browser itself, which
/// must survive the Ctrl-C that stops the server.
fn detached(program: &str) -> Command {
    let mut command = Command::new(program);
    command
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    command
}

#[cfg(all(test, unix))]
mod tests {
    #[test]
    fn the_browser_leads_a_process_group_of_its_own() {
        let mut shell = super::detached("sh");
        // Signal 0 only asks whether there is a group with the shell's number.
        let status = shell.args(["-c", "kill -0 -$$"]).status().unwrap();
        assert!(status.success(), "Ctrl-C would reach the browser");
    }
}
