//! Reads what release 0.5.0 recorded only as text.

use std::path::Path;

use formats::catalogue::{self, Catalogue};
use formats::version::{Version, Versions};

use super::read;

/// Returns the versions of a workspace that has them only at the end of its exercises' titles.
pub(super) fn versions_by_title(workspace: &Path) -> Versions {
    let text = read(&workspace.join(catalogue::PATH)).unwrap_or_default();
    let exercises = serde_json::from_str(&text).map_or(Vec::new(), |it: Catalogue| it.exercises);
    let versions = exercises.into_iter().map(|exercise| {
        let is_syllabus = exercise.spec.title.ends_with(" (syllabus version)");
        (exercise.spec.package, Version::syllabus_if(is_syllabus))
    });
    versions.collect()
}
