//! Generates `tools/given.json`, which holds the original version of each package in a workspace.

use std::collections::BTreeSet;

use course::{Exercise, SIMULATION};
use formats::exported::{Given, Package};
use source::Files;

use super::error::ExportError;
use super::manifest;

/// Returns the JSON for a workspace with these `files`. `root_manifest` is the one that `check`
/// builds with, which leaves out the tools.
pub(super) fn text(
    exercises: &[Exercise],
    files: &Files,
    root_manifest: String,
) -> Result<String, ExportError> {
    let mut given = Given::default();
    given.root.insert("Cargo.toml".to_owned(), root_manifest);
    if let Some(lock) = files.get("Cargo.lock") {
        given.root.insert("Cargo.lock".to_owned(), lock.clone());
    }

    for exercise in exercises {
        let mut package = collect_package(&exercise.name, files);
        package.linked =
            manifest::dependency_names(&manifest::read(&exercise.folder.join("Cargo.toml"))?);
        package.linked.retain(|name| *name != exercise.name);
        for name in &package.uses {
            given
                .packages
                .entry(name.clone())
                .or_insert_with(|| collect_package(name, files));
        }
        given.packages.insert(exercise.name.clone(), package);
    }
    Ok(serde_json::to_string_pretty(&given).expect("texts are JSON") + "\n")
}

fn collect_package(name: &str, files: &Files) -> Package {
    let folder = format!("crates/{name}/");
    let simulation = format!("{SIMULATION}/");
    let own_files = files
        .iter()
        .filter_map(|(path, text)| Some((path.strip_prefix(&folder)?, text)))
        .filter(|(path, _)| !path.ends_with(".md") && !path.starts_with(&simulation))
        .filter(|(path, _)| !path.starts_with("stories/"))
        .map(|(path, text)| (path.to_owned(), text.clone()))
        .collect();
    Package {
        uses: local_dependencies(name, files),
        linked: Vec::new(),
        files: own_files,
    }
}

/// Returns the workspace's packages that `name` depends on, directly or indirectly.
fn local_dependencies(name: &str, files: &Files) -> Vec<String> {
    let mut found = BTreeSet::new();
    let mut waiting = vec![name.to_owned()];
    while let Some(next) = waiting.pop() {
        if let Some(text) = files.get(&format!("crates/{next}/Cargo.toml"))
            && found.insert(next)
        {
            let manifest = text.parse().expect("it was written from a TOML document");
            waiting.extend(manifest::dependency_names(&manifest));
        }
    }
    found.into_iter().filter(|other| other != name).collect()
}
