//! Answers a visitor's first guesses in a fresh clone, where the real program would take minutes to
//! compile. The answers come from the manual, which tests keep equal to the programs' own help.

use std::ffi::OsString;
use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

const CHECKOUT_PAGE: &str = "docs/reference/commands.md";
const WORKSPACE_PAGE: &str = "docs/reference/workspace-commands.md";
const USAGE: u8 = 2;

/// Prints the answer to these `arguments` and returns the exit code, unless the real program is
/// needed. `root` is the folder of the checkout.
pub fn answer(root: &Path, arguments: &[OsString]) -> Option<ExitCode> {
    let read = |page| {
        Some(
            std::fs::read_to_string(root.join(page))
                .ok()?
                .replace('\r', ""),
        )
    };
    let manual = read(CHECKOUT_PAGE)?;
    let words: Vec<&str> = arguments
        .iter()
        .map(|argument| argument.to_str())
        .collect::<Option<_>>()?;
    let help_of = |verb| quoted_output(&manual, &format!("{verb} --help"));

    if let ["help", verb] | [verb, ..] = words[..]
        && help_of(verb).is_none()
        && lists_command(&read(WORKSPACE_PAGE)?, verb)
    {
        eprintln!(
            "error: `cargo xtask {verb}` is a command of your workspace, so run it in that \
             folder.\n\
             To create a workspace: cargo xtask start ../my-course"
        );
        return Some(USAGE.into());
    }
    let help = match words[..] {
        [] | ["--help" | "-h" | "help"] => quoted_output(&manual, "--help")?,
        ["help", verb] | [verb, "--help"] => help_of(verb)?,
        _ => return None,
    };
    // A closed pipe, as after `| head`, is not an error.
    if words.is_empty() {
        let _ = io::stderr().write_all(help.as_bytes());
        return Some(USAGE.into());
    }
    let _ = io::stdout().write_all(help.as_bytes());
    Some(ExitCode::SUCCESS)
}

/// Returns what `cargo xtask ARGUMENTS` prints according to a `page` of the manual.
fn quoted_output<'a>(page: &'a str, arguments: &str) -> Option<&'a str> {
    let (_, rest) = page.split_once(&format!("\n$ cargo xtask {arguments}\n"))?;
    Some(rest.split_once("```")?.0)
}

/// Whether a help text on the `page` has an entry for `verb`. Entries are indented by two spaces.
fn lists_command(page: &str, verb: &str) -> bool {
    let blocks = page.split("```").skip(1).step_by(2);
    !verb.is_empty()
        && blocks
            .flat_map(str::lines)
            .any(|line| line.starts_with(&format!("  {verb} ")))
}
