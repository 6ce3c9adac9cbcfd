//! Opening the page in the user's browser.

use std::process::{Command, Stdio};

/// Without a browser, the user still has the address.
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

/// `xdg-open` may become the browser itself, which the Ctrl-C that stops the server must not reach.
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
