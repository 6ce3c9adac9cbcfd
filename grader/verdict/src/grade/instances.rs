//! Instances of generic functions that the hidden tests need with any submission, compiled once for a class.
//!
//! The library that holds them is the reference with the hidden tests. Nothing calls it; but a compiler that has loaded it
//! links to an instance there, such as a method of `BTreeMap<String, u64>`, and does not compile it again. That saves a
//! seventh of each compilation, and changes no result: whatever does not compile with the library is compiled without it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use super::judge::{BuildFault, Built, HIDDEN, Order, build, build_by};
use super::kit::Kit;
use crate::compile::{self, digest::Digest};
use crate::stage::{Names, Plan, stage};
use rules::deep_stack::on_a_deep_stack;
use rules::source::{Files, ROOT_FILE};
use sandbox::Profile;

/// The library is built when a process compiles this many submissions of an exercise: about as many repay it.
const BUILT_AT: usize = 8;

/// How many submissions this process has compiled, by the library that they would use.
static COMPILED: Mutex<BTreeMap<PathBuf, usize>> = Mutex::new(BTreeMap::new());

/// As [`build`], with the library if there is one.
pub(super) fn build_with(
    kit: &Kit,
    order: &Order<'_>,
    profile: Profile,
) -> Result<Built, BuildFault> {
    let Some(library) = library(kit) else {
        return build(kit, order, profile);
    };
    // As for the reference, a name that no submission can guess.
    let name = Names::fresh().reference;
    let probes = format!(
        "{}\nextern crate {name} as _;\n",
        order.probes.unwrap_or_default()
    );
    let with_library = Order {
        probes: Some(&probes),
        ..*order
    };
    let recipe = kit.recipe.with_library(&name, &library);
    if let Ok(Built::Ready(ready)) = build_by(&recipe, kit, &with_library, profile) {
        return Ok(Built::Ready(ready));
    }
    // No message shall speak of the library, which may also be damaged.
    let built = build(kit, order, profile);
    if matches!(built, Ok(Built::Ready(_))) {
        // If it stays, it only costs time.
        let _ = std::fs::remove_file(library);
    }
    built
}

/// The library of the exercise, if it exists or is worth building now.
fn library(kit: &Kit) -> Option<PathBuf> {
    let mut digest = Digest::default();
    digest.add(kit.recipe.fingerprint());
    for text in kit.hidden.files.values() {
        digest.add(text);
    }
    let folder = kit.work_folder.join("instances").join(&kit.exercise.name);
    let path = folder.join(format!("lib{}.rlib", digest.text()));
    if !path.exists() && count_one_more(&path) == BUILT_AT {
        // Those of earlier tests are of no use. If one stays, it only costs space.
        let _ = std::fs::remove_dir_all(&folder);
        on_a_deep_stack(|| build_library(kit, &path)).ok()??;
    }
    path.exists().then_some(path)
}

fn count_one_more(library: &Path) -> usize {
    let mut compiled = COMPILED.lock().unwrap_or_else(PoisonError::into_inner);
    let count = compiled.entry(library.to_owned()).or_default();
    *count += 1;
    *count
}

/// None if it cannot be built, which is no reason to stop grading.
fn build_library(kit: &Kit, to: &Path) -> Option<()> {
    let names = Names::fresh();
    let mut files: Files = kit.exercise.reference().ok()?.without_tests().texts();
    // Only what a public function reaches is compiled.
    let entry = format!("\npub fn {}() {{ main() }}\n", names.probe);
    files.get_mut(ROOT_FILE)?.push_str(&entry);
    let plan = Plan {
        own_name: None,
        files: &files,
        suites: &[(HIDDEN, &kit.hidden)],
        probes: None,
        names: &names,
    };
    let staged = stage(&kit.workplace.folder().join("stage"), &plan).ok()?;
    compile::library(&kit.recipe, &staged, to)
}
