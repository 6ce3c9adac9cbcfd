//! Records when and with which versions a verdict was produced, so that a grade can be justified
//! later.

use std::path::Path;
use std::time::SystemTime;

use course::Course;
use sandbox::tools::first_line;

use crate::compile::Toolchain;
use crate::score::Provenance;

/// Returns the current time and the versions of the course and the compiler.
pub fn now(course: &Course) -> Provenance {
    let version = course.version().unwrap_or_default();
    let origin = origin(course).map_or(String::new(), |origin| format!(" ({origin})"));
    let overlay = course.overlay().map_or_else(String::new, mention);
    let toolchain = Toolchain::find().ok();
    let rustc = toolchain
        .as_ref()
        .and_then(|toolchain| toolchain.version.lines().next());
    Provenance {
        graded_at: humantime::format_rfc3339_seconds(SystemTime::now()).to_string(),
        course: format!("{} {version}{origin}{overlay}", course.title()),
        toolchain: rustc.unwrap_or("rustc of an unknown version").to_owned(),
    }
}

impl Provenance {
    /// Returns a copy that also names the exercise's own overlay, if it has one.
    pub fn for_exercise(&self, course: &Course, package: &str) -> Self {
        let mut provenance = self.clone();
        let mut overlays = course.exercise_overlays();
        if let Some((_, overlay)) = overlays.find(|(name, _)| *name == package) {
            provenance.course += &mention(overlay);
        }
        provenance
    }
}

/// Names an overlay or a spec. Students read this, and need not see the instructor's folders.
fn mention(overlay: &Path) -> String {
    let name = overlay.file_name().unwrap_or_default().display();
    if overlay.is_file() {
        format!(", the spec {name}")
    } else {
        format!(", the tests and specs in {name}")
    }
}

/// Returns the course's commit, with a note if the course is built into the program rather than
/// checked out.
fn origin(course: &Course) -> Option<String> {
    let Some(carried) = course.carrier() else {
        return first_line("git", &["describe", "--always", "--dirty"], course.root());
    };
    Some(match &carried.commit {
        Some(commit) => format!("{commit}, built in"),
        None => "built in".to_owned(),
    })
}
