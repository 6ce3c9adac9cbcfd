//! A student's own projects, which are crates that test a protocol with the simulator. This module
//! creates, finds and checks them.
//!
//! The template is the example `project.rs` of the package `stories`.

mod program;
pub mod setup;

use std::fs;
use std::path::{Path, PathBuf};

use formats::exported::{PROJECTS, package_name, with_project};

pub use program::{build, check, run, test_command};

use crate::exit::{Failure, SUCCESS};
use crate::workspace::Workspace;
use crate::{input, sources, state, terminal};

const TEMPLATE: &str = "tools/stories/examples/project.rs";
const MAX_NAME_LEN: usize = 40;
/// Names that cargo, the compiler or Windows does not allow for a program. Windows also reserves
/// `com1`, `lpt1` and so on.
const RESERVED: &str =
    "alloc build core deps examples incremental proc-macro std test aux con nul prn";

pub fn command(workspace: &Workspace, name: &str) -> Result<u8, Failure> {
    let root = workspace.root();
    if let Some(reason) = name_problem(workspace, name) {
        return Err(Failure::usage(format!(
            "cannot create the project `{name}`: {reason}"
        )));
    }

    let damaged = |what: &str| {
        Failure::setup(format!(
            "{what}; restore the file with `git restore`, or update the workspace"
        ))
    };
    let source = input::read_optional(&root.join(TEMPLATE))
        .ok_or_else(|| damaged(&format!("cannot read {TEMPLATE}")))?;
    let root_manifest = setup::read_manifest(root)
        .filter(|manifest| with_project(manifest, name).is_some())
        .ok_or_else(|| damaged("the workspace's Cargo.toml has no list of `members`"))?;
    let folder = folder(workspace, name);
    // The workspace's manifest comes last, because cargo stops working if a member is missing.
    state::replace(&folder.join("src/main.rs"), runnable(&source).as_bytes())?;
    state::replace(&folder.join("Cargo.toml"), manifest(name).as_bytes())?;
    setup::add(workspace, name, root_manifest)?;
    terminal::print(&format!(
        "\
Created {PROJECTS}/{name}/src/main.rs, a small protocol for you to change, and added the project to
the workspace's Cargo.toml. The guide is docs/own-protocol.md.
To search for a run that breaks a guarantee:
    cargo test -p {name}
To watch the cluster in your browser:
    cargo xtask play {name} --web
To run it as real processes:
    cargo run -p {name} -- cluster
"
    ));
    Ok(SUCCESS)
}

/// Prepares the template, which needs only the simulator, to run as real processes too.
fn runnable(template: &str) -> String {
    template
        .replace(
            "use testbed::",
            "use serde::{Deserialize, Serialize};\nuse testbed::",
        )
        .replace(
            "#[derive(Clone, Debug)]",
            "#[derive(Clone, Debug, Serialize, Deserialize)]",
        )
        .replace("stories::run", "real_cluster::run")
}

/// Returns a new project's manifest. It inherits nothing from the workspace, which an update may
/// change.
fn manifest(name: &str) -> String {
    format!(
        r#"[package]
name = "{name}"
edition = "2024"

# Unlike the exercises, a project gets all of the compiler's warnings.
[lints]

[dependencies]
real-cluster = {{ path = "../../tools/real-cluster" }}
serde = {{ version = "1.0", features = ["derive"] }}
stories = {{ path = "../../tools/stories" }}
testbed = {{ path = "../../tools/testbed" }}
"#
    )
}

/// Returns the reason why a new project cannot have this name, if there is one.
fn name_problem(workspace: &Workspace, name: &str) -> Option<String> {
    let is_word = |word: &str| {
        !word.is_empty()
            && word
                .bytes()
                .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
    };
    let is_device = matches!(
        name.as_bytes(),
        [b'c', b'o', b'm', b'0'..=b'9'] | [b'l', b'p', b't', b'0'..=b'9']
    );
    let lock = input::read_optional(&workspace.root().join("Cargo.lock")).unwrap_or_default();
    let is_package = lock
        .replace('_', "-")
        .contains(&format!("\nname = \"{name}\""));

    if !name.starts_with(|first: char| first.is_ascii_lowercase())
        || !name.split('-').all(is_word)
        || name.len() > MAX_NAME_LEN
    {
        Some(format!(
            "a name begins with a letter, and has at most {MAX_NAME_LEN} lower-case letters, \
             digits and single hyphens between them, as in `chain-replication`"
        ))
    } else if fs::symlink_metadata(folder(workspace, name)).is_ok() {
        Some(format!(
            "{PROJECTS}/{name} exists already, and was left as it is; choose another name"
        ))
    } else if workspace.find_exercise(name).is_some() || workspace.find_absent(name).is_some() {
        Some(format!(
            "an exercise has this name; choose another, such as `my-{name}`"
        ))
    } else if is_package || is_device || RESERVED.split(' ').any(|word| word == name) {
        Some(format!(
            "another crate has this name, or it is reserved; choose another, such as `my-{name}`"
        ))
    } else {
        None
    }
}

/// Returns the project that `wanted` names, by its name or its path. Without a name, it is the
/// project whose folder the command was typed in. An exercise of the same name takes precedence,
/// except inside the project's folder.
pub fn find(workspace: &Workspace, wanted: Option<&str>) -> Option<String> {
    names(workspace).into_iter().find(|name| match wanted {
        Some(wanted) => refers_to(workspace, wanted, name),
        None => is_inside(workspace, name),
    })
}

/// Whether the argument `wanted` means the project `name`.
fn refers_to(workspace: &Workspace, wanted: &str, name: &str) -> bool {
    if let Ok(path) = fs::canonicalize(wanted)
        && let Ok(folder) = folder(workspace, name).canonicalize()
        && path == folder
    {
        return true;
    }

    let last_part = Path::new(wanted)
        .file_name()
        .unwrap_or_default()
        .to_string_lossy();
    let is_exercise = workspace
        .exercises()
        .iter()
        .any(|exercise| exercise.spec.package == last_part);
    if is_exercise && !is_inside(workspace, name) {
        return false;
    }
    let is_wanted = |candidate: &str| candidate.replace('_', "-") == last_part.replace('_', "-");
    is_wanted(name) || is_wanted(&package(workspace, name))
}

/// Whether the command was typed in the project's folder.
fn is_inside(workspace: &Workspace, name: &str) -> bool {
    workspace
        .current_folder()
        .starts_with(folder(workspace, name))
}

/// Returns the names of all projects, sorted.
pub fn names(workspace: &Workspace) -> Vec<String> {
    let entries = fs::read_dir(workspace.root().join(PROJECTS))
        .into_iter()
        .flatten();
    let mut names: Vec<String> = entries
        .flatten()
        .filter(|entry| entry.path().join("Cargo.toml").is_file())
        .filter_map(|entry| entry.file_name().into_string().ok())
        .collect();
    names.sort();
    names
}

pub fn folder(workspace: &Workspace, name: &str) -> PathBuf {
    workspace.root().join(PROJECTS).join(name)
}

/// Returns the name of the project's package, which the student may have changed.
pub fn package(workspace: &Workspace, name: &str) -> String {
    let manifest = input::read_optional(&folder(workspace, name).join("Cargo.toml"));
    manifest
        .as_deref()
        .and_then(package_name)
        .unwrap_or(name)
        .to_owned()
}

/// Returns the names of the games that the student has saved in `play`.
pub fn saved_games(workspace: &Workspace, name: &str) -> Vec<String> {
    let files = sources::all_files(&folder(workspace, name).join("stories"));
    let names = files
        .iter()
        .filter_map(|path| path.file_name()?.to_str()?.strip_suffix(".story"));
    names.map(str::to_owned).collect()
}

/// Returns the error of a command that makes no sense for a project.
pub fn refusal(name: &str) -> Failure {
    Failure::usage(format!(
        "`{name}` is your own project, and this command is only for exercises.\n\
         Name an exercise, or use `check`, `watch`, `replay`, `play` or `why` for the project."
    ))
}
