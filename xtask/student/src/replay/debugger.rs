//! Hands a run to gdb, to lldb, or to the debugger of an editor.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};

use processes::rerun::{Program, STEP_SECONDS_VARIABLE};
use serde_json::json;

use crate::exit::{Failure, SUCCESS};
use crate::simulation::sources_folder;
use crate::workspace::Workspace;
use crate::{input, state, terminal};

const LAUNCH_FILE: &str = ".vscode/launch.json";
/// The first line of a launch file that we have generated, and may therefore overwrite.
const GENERATED_HEADER: &str =
    "// Written by `cargo xtask replay`, which replaces this file while it begins with this line.";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Debugger {
    Gdb,
    Lldb,
    Editor,
}

impl std::str::FromStr for Debugger {
    type Err = &'static str;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        match name {
            "gdb" => Ok(Self::Gdb),
            "lldb" => Ok(Self::Lldb),
            "editor" => Ok(Self::Editor),
            _ => Err("expected gdb, lldb or editor"),
        }
    }
}

impl Debugger {
    pub fn start(self, workspace: &Workspace, program: &Program) -> Result<u8, Failure> {
        let program = program
            .with("RUST_BACKTRACE", 1)
            .with(STEP_SECONDS_VARIABLE, 0);
        // `check` compiles a copy of the sources, which has the same lines.
        let compiled = &program.crates;
        let real = workspace.root().join(sources_folder(&program));
        let (name, flag, mapping, before_program) = match self {
            Self::Gdb => ("gdb", "-ex", "set substitute-path", "--args"),
            Self::Lldb => ("lldb", "-o", "settings set target.source-map", "--"),
            Self::Editor => return configure_editor(workspace, &program),
        };

        // Prefer Rust's wrappers, which pretty-print collections. We test them first, because
        // `rust-lldb` fails if lldb cannot load Python scripts.
        let candidates = [format!("rust-{name}"), name.to_owned()];
        let Some(found) = candidates.iter().find(|candidate| can_start(candidate)) else {
            return Err(Failure::setup(format!(
                "{name} cannot be started; install it, or choose another `--debugger`: {}",
                choices(std::env::consts::OS).join(" or ")
            )));
        };

        let mut debugger = Command::new(found);
        if self == Self::Gdb {
            debugger.arg("--quiet");
        }
        if *compiled != real {
            debugger.args([flag, &format!("{mapping} {compiled:?} {real:?}")]);
        }
        debugger
            .arg(before_program)
            .arg(&program.path)
            .args(&program.arguments);
        terminal::print(
            "Set a breakpoint with `b FILE:LINE`, such as `b lib.rs:40`, and start with `run`. \
             Then `bt` shows the calls.\n",
        );
        hand_over_terminal(program.prepare(&mut debugger))
            .map_err(|error| Failure::setup(format!("{name} cannot be started: {error}")))?;
        Ok(SUCCESS)
    }
}

fn can_start(debugger: &str) -> bool {
    Command::new(debugger)
        .arg("--batch")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status()
        .is_ok_and(|status| status.success())
}

/// Returns the debuggers that work on a system, with the usual choice first. gdb does not support
/// Apple silicon, and cannot read the debug information of Rust's default Windows toolchain.
fn choices(system: &str) -> &'static [&'static str] {
    match system {
        "macos" => &["lldb", "editor"],
        "windows" => &["editor", "lldb"],
        _ => &["gdb", "lldb", "editor"],
    }
}

/// Explains how to run the `replay` command in a debugger. `system` is a value of
/// [`std::env::consts::OS`].
pub fn advice(replay: &str, system: &str) -> String {
    let choices = choices(system);
    format!(
        "To step through your code in a debugger (you can also choose {}):\n    {replay} \
         --debugger {}\n",
        choices[1..].join(", or "),
        choices[0]
    )
}

/// Replaces this process with the debugger. Otherwise, a Ctrl-C meant for the debugger would kill
/// us.
#[cfg(unix)]
fn hand_over_terminal(debugger: &mut Command) -> std::io::Result<()> {
    use std::os::unix::process::CommandExt;

    Err(debugger.exec())
}

/// Runs the debugger while ignoring Ctrl-C, which a console sends to all of its processes.
#[cfg(windows)]
#[allow(unsafe_code)]
fn hand_over_terminal(debugger: &mut Command) -> std::io::Result<()> {
    #[link(name = "kernel32")]
    unsafe extern "system" {
        fn SetConsoleCtrlHandler(handler: extern "system" fn(u32) -> i32, add: i32) -> i32;
    }
    // Unlike a null handler, this is not inherited by the debugger.
    extern "system" fn ignore(_event: u32) -> i32 {
        1
    }
    // SAFETY: the handler has the signature that Windows expects, touches nothing, and lives as
    // long as the process.
    unsafe { SetConsoleCtrlHandler(ignore, 1) };
    debugger.status().map(drop)
}

/// Prints a launch configuration, and saves it for VS Code unless the student has their own file.
fn configure_editor(workspace: &Workspace, program: &Program) -> Result<u8, Failure> {
    let sources = workspace.root().join(sources_folder(program));
    let configuration = json!({
        "name": "Replay",
        "type": "lldb",
        "request": "launch",
        "program": program.path,
        "args": program.arguments,
        "env": BTreeMap::from_iter(program.environment.iter().cloned()),
        "cwd": program.folder,
        "sourceMap": { program.crates.to_string_lossy(): sources },
        "sourceLanguages": ["rust"],
    });

    let path = workspace.root().join(LAUNCH_FILE);
    let is_ours = !path.exists()
        || input::read_optional(&path).is_some_and(|text| text.starts_with(GENERATED_HEADER));
    let advice = if is_ours {
        let file = json!({ "version": "0.2.0", "configurations": [&configuration] });
        state::replace(&path, format!("{GENERATED_HEADER}\n{file:#}\n").as_bytes())?;
        format!(
            "This configuration was written to {LAUNCH_FILE}. In VS Code with the extension \
             CodeLLDB, set a breakpoint and press F5."
        )
    } else {
        format!(
            "{LAUNCH_FILE} is your own file, so it was not changed. Add this configuration to its \
             `configurations`."
        )
    };
    let advice = advice
        + " In another editor, debug this program with these arguments and variables. After an \
           edit, run this command again.";
    terminal::print(&format!(
        "{configuration:#}\n{}",
        terminal::wrap(&advice, "")
    ));
    Ok(SUCCESS)
}

#[cfg(test)]
mod tests {
    #[test]
    fn gdb_is_recommended_only_where_it_works() {
        for (system, usual) in [("linux", "gdb"), ("macos", "lldb"), ("windows", "editor")] {
            let advice = super::advice("replay", system);
            assert!(
                advice.ends_with(&format!("--debugger {usual}\n")),
                "{advice}"
            );
            assert_eq!(advice.contains("gdb"), system == "linux", "{advice}");
        }
    }
}
