//! Speeds up grading a class by compiling shared instances of generic functions only once.
//!
//! The hidden tests need many of the same instances with every submission, such as the methods of
//! `BTreeMap<String, u64>`. We therefore compile the reference and the hidden tests into a library.
//! No code calls this library, but a compiler that has loaded it links to its instances instead of
//! generating them again.
//!
//! The library never changes a result. If a submission does not compile with it, the submission is
//! compiled again without it, and [`notes`] reports any problem that the library caused.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use source::deep_stack::on_a_deep_stack;
use source::{Files, ROOT_FILE};

use super::build_context::BuildContext;
use super::judge::{BuildError, BuildRequest, Built, HIDDEN, build_hidden, build_with_recipe};
use super::options::Options;
use crate::compile::{self, digest::Digest};
use crate::report::sanitize;
use crate::stage::{Names, stage};

/// The library is built once a process has started to compile this many submissions of an exercise.
/// It takes about eight submissions to pay off, but a process that compiles two is probably grading
/// a class.
const BUILD_THRESHOLD: usize = 2;

/// How this process has used a library.
#[derive(Default)]
struct Usage {
    /// The number of submissions that were compiled before the library existed.
    misses: usize,
    /// A description of the library's first failure.
    note: Option<String>,
}

/// Locks the usage records, which are keyed by the library's path.
fn lock_usage() -> MutexGuard<'static, BTreeMap<PathBuf, Usage>> {
    static USAGE: Mutex<BTreeMap<PathBuf, Usage>> = Mutex::new(BTreeMap::new());
    USAGE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns notes about problems that slowed grading down in this process without changing a result.
/// There is at most one note for each exercise.
///
/// The notes may quote the hidden tests, so show them only to the instructor.
pub fn notes() -> Vec<String> {
    lock_usage()
        .values()
        .filter_map(|usage| usage.note.clone())
        .collect()
}

fn record_failure(context: &BuildContext, library: &Path, what: &str, cause: &str) {
    let note = format!(
        "the library that speeds up compiling `{}` ({}) {what}: {}. Grading without it is slower, \
         and gives the same results; if this happens again, please report it",
        context.exercise.name,
        library.display(),
        sanitize::line(cause),
    );
    let mut usage = lock_usage();
    let usage = usage.entry(library.to_owned()).or_default();
    usage.note.get_or_insert(note);
}

/// Builds a submission with the hidden tests and the contract's probes.
pub(super) fn build_submission(
    context: &BuildContext,
    files: &Files,
    options: &Options,
) -> Result<Built, BuildError> {
    let probes = &context.probes.code;
    let Some(library) = find_or_build(context) else {
        return build_hidden(context, files, Some(probes), options.profile);
    };
    // Like the reference, the library gets a name that no submission can guess.
    let name = Names::fresh().reference;
    let with_import = format!("{probes}\nextern crate {name} as _;\n");
    let with_library = BuildRequest {
        own_name: None,
        files,
        suites: &[(HIDDEN, &context.hidden)],
        probes: Some(&with_import),
        names: &Names::fresh(),
    };
    let mut recipe = context.recipe.with_library(&name, &library);
    if options.jobs == 1 {
        recipe = recipe.on_one_processor();
    }
    let first_attempt = build_with_recipe(&recipe, context, &with_library, options.profile);
    let is_about_the_sources = first_attempt.is_ok();
    let cause = match first_attempt {
        Ok(Built::Ready(ready)) => return Ok(Built::Ready(ready)),
        Ok(Built::Rejected(errors)) => errors.first().map(ToString::to_string).unwrap_or_default(),
        Ok(Built::Stopped(why)) => why,
        Err(BuildError::Compile(error)) if error.is_damage() => {
            // The next run rebuilds the library. If it cannot be removed, we only lose time.
            let _ = std::fs::remove_file(&library);
            "the compiler could not use the file, so it was removed".to_owned()
        }
        Err(error) => error.to_string(),
    };
    // Compile again without the library, because a student's error messages must not mention it.
    let built = build_hidden(context, files, Some(probes), options.profile)?;
    if matches!(built, Built::Ready(_)) {
        let what = "failed on a submission that compiles without it";
        record_failure(context, &library, what, &cause);
    } else if !is_about_the_sources {
        record_failure(context, &library, "failed", &cause);
    }
    Ok(built)
}

/// Returns the library for the exercise's current tests. Builds it first if that is now worthwhile.
fn find_or_build(context: &BuildContext) -> Option<PathBuf> {
    let mut digest = Digest::default();
    digest.add(env!("CARGO_PKG_VERSION"));
    digest.add(context.recipe.fingerprint());
    digest.add_files(&context.hidden.files);
    let folder = context
        .work_folder
        .join("instances")
        .join(&context.exercise.name);
    let library = folder.join(format!("lib{}.rlib", digest.text()));
    if !library.exists() && count_miss(&library) == BUILD_THRESHOLD {
        let built = on_a_deep_stack(|| build_library(context, &folder, &library));
        if let Err(cause) = built.unwrap_or_else(|error| Err(error.into())) {
            record_failure(context, &library, "cannot be built", &cause.to_string());
        }
    }
    library.exists().then_some(library)
}

/// Records that a submission is compiled without `library`, and returns how many have been so far.
fn count_miss(library: &Path) -> usize {
    let mut usage = lock_usage();
    let usage = usage.entry(library.to_owned()).or_default();
    usage.misses += 1;
    usage.misses
}

/// Builds `library` and moves it into place atomically, so that several processes can do this at
/// once.
fn build_library(
    context: &BuildContext,
    folder: &Path,
    library: &Path,
) -> Result<(), Box<dyn Error + Send + Sync>> {
    std::fs::create_dir_all(folder)?;
    let names = Names::fresh();
    let mut files = context.exercise.reference()?.without_tests().texts();
    // The compiler generates code only for what a public function can reach.
    let entry = format!("\npub fn {}() {{ main() }}\n", names.probe);
    files
        .entry(ROOT_FILE.to_owned())
        .or_default()
        .push_str(&entry);
    let suites = [(HIDDEN, &context.hidden)];
    let plan = BuildRequest::new(&files, &suites, &names);
    let staged = stage(&context.workplace.folder().join("stage"), &plan)?;
    let built = staged.folder().join("libinstances.rlib");
    compile::library(&context.recipe, &staged, &built)?;
    for earlier in std::fs::read_dir(folder)?.flatten() {
        if earlier.path() != library {
            // If an outdated library cannot be removed, it only wastes space.
            let _ = std::fs::remove_file(earlier.path());
        }
    }
    Ok(std::fs::rename(built, library)?)
}
