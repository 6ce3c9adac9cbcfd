//! What this machine has for grading, what it lacks, and what to do about it.

use crate::course::Course;
use crate::grade::Options;

mod confinement;
mod finding;
mod machine;
mod papers;
mod rehearsal;
mod render;
mod toolchain;

pub use finding::{Finding, State, is_fit};
pub use render::render;

/// Looks at the toolchain, the machine, the course and the sandbox; then grades something tiny, in
/// the profile that grading would use, whatever `options` say.
#[must_use]
pub fn examine(course: &Course, options: &Options) -> Vec<Finding> {
    let mut findings = toolchain::examine(course);
    findings.extend(machine::examine(&course.work_folder()));
    findings.extend(papers::examine(course));
    let probed = sandbox::probe();
    let profile = probed.as_ref().ok().and_then(|able| able.profiles.first());
    let options = profile.map(|profile| Options {
        profile: *profile,
        ..options.clone()
    });
    findings.push(confinement::judge(probed));
    if let Some(options) = options {
        findings.extend(rehearsal::examine(course, &options));
    }
    findings
}

#[cfg(test)]
mod tests;
