//! Records when and with which versions a verdict was produced, so that a grade can be justified
//! later.

use std::time::SystemTime;

use sandbox::tools::first_line;

use crate::compile::Toolchain;
use crate::course::Course;
use crate::score::Provenance;

/// Returns the current time and the versions of the course and the compiler.
#[must_use]
pub fn now(course: &Course) -> Provenance {
    let version = course.version().unwrap_or_default();
    let origin = origin(course).map_or(String::new(), |origin| format!(" ({origin})"));
    let overlay = course.overlay().map_or(String::new(), |overlay| {
        format!(", the tests and specs in {}", overlay.display())
    });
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
