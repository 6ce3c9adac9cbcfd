//! Keeps the compiler's incremental cache between builds of a learner's own code.
//!
//! Other people's code never gets here, because the compiler of one submission could leave code in
//! the cache for the next.
//!
//! The compiler reuses code only if its paths and names stay the same, so the hidden side keeps its
//! random [`Names`] for as long as the cache lives. The numbers that select a test and prove its
//! end are still drawn for every build, so an outdated binary cannot pass.

use std::fs;
use std::path::{Path, PathBuf};

use sandbox::Profile;
use source::Files;

use super::build_context::BuildContext;
use super::judge::{BuildRequest, Built, HIDDEN, compile_staged};
use crate::cache::Cache;
use crate::compile::{INCREMENTAL, Recipe, digest::Digest};
use crate::stage::{self, Names, Staged};
use crate::workplace::Lock;

/// The folder in a cache that holds its [`Names`].
const NAMES: &str = "names";

/// What a cache is for. Each purpose has its own compiler flags, and so needs its own cache.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    Grade,
    Replay,
}

/// The exclusive use of a cache. It holds only the exercise that was built last, which bounds its
/// size.
pub(super) struct IncrementalCache {
    folder: PathBuf,
    pub(super) names: Names,
    /// The exercise's recipe, with this cache added.
    pub(super) recipe: Recipe,
    _lock: Lock,
}

impl IncrementalCache {
    /// Takes the cache for a build of `files`. Returns `None` if they need a clean build, for
    /// example because they are not a learner's own, or another process has the cache.
    pub(super) fn take(context: &BuildContext, files: &Files, purpose: Purpose) -> Option<Self> {
        if !context.is_for_own_code {
            return None;
        }
        let parent = context.work_folder.join("incremental");
        let folder = parent.join(match purpose {
            Purpose::Grade => "grade",
            Purpose::Replay => "replay",
        });
        fs::create_dir_all(&parent).ok()?;
        let lock = Lock::try_take(&folder.with_extension("lock"))?;

        let mut digest = Digest::default();
        digest.add(context.recipe.fingerprint());
        digest.add_files(&context.hidden.files);
        let fingerprint = digest.text();
        let stored_names = Cache::new(&folder, NAMES);
        let exercise = &context.exercise.name;
        let names = stored_names.get(exercise, &fingerprint).or_else(|| {
            let _ = fs::remove_dir_all(&folder);
            let names = Names::fresh();
            stored_names.put(exercise, &fingerprint, &names).ok()?;
            Some(names)
        })?;
        // Code that knew a name could call the reference, or the harness.
        if files.values().any(|text| names.appear_in(text)) {
            return None;
        }

        remove_leftovers(&folder);
        Some(Self {
            recipe: context.recipe.with_incremental_cache(&folder),
            folder,
            names,
            _lock: lock,
        })
    }

    /// Stages `request` at the same path as in the previous build.
    pub(super) fn stage(&self, request: &BuildRequest<'_>) -> Option<Staged> {
        let mut builder = tempfile::Builder::new();
        let folder = builder.prefix("stage").rand_bytes(0);
        stage::stage_in(folder.tempdir_in(&self.folder).ok()?, request).ok()
    }

    /// Builds `files` with the hidden tests and the contract's probes.
    ///
    /// Returns `None` after any failure, which only a clean build may blame on the code.
    pub(super) fn build(
        &self,
        context: &BuildContext,
        files: &Files,
        profile: Profile,
    ) -> Option<Built> {
        // In this profile, the compiler works on temporary copies of all files.
        if profile == Profile::Unprivileged {
            return None;
        }
        let staged = self.stage(&BuildRequest {
            own_name: None,
            files,
            suites: &[(HIDDEN, &context.hidden)],
            probes: Some(&context.probes.code),
            names: &self.names,
        })?;
        let built =
            compile_staged(&self.recipe, &staged, profile, context.workplace.folder()).ok()?;
        matches!(built, Built::Ready(_)).then_some(built)
    }

    /// Empties the cache, after it has failed on code that a clean build accepts.
    pub(super) fn discard(&self) {
        // If it cannot be removed, later builds only lose time.
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Removes the sources and temporary files that a killed build has left in the cache's `folder`.
fn remove_leftovers(folder: &Path) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        if entry.file_name() != NAMES && entry.file_name() != INCREMENTAL {
            let path = entry.path();
            let _ = fs::remove_file(&path).or_else(|_| fs::remove_dir_all(&path));
        }
    }
}
