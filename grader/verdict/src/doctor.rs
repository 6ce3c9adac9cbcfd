//! The `doctor` command, which checks whether this machine can grade and explains how to fix any
//! problems.

use crate::course::Course;
use crate::grade::Options;

mod confinement;
mod exercises;
mod finding;
mod machine;
mod render;
mod smoke_test;
mod toolchain;

pub use finding::{Finding, State, is_fit};
pub use render::render;

/// Checks the toolchain, the machine, the course and the sandbox, and then grades a tiny
/// submission. That uses the strictest available sandbox profile, whatever `options` says.
#[must_use]
pub fn examine(course: &Course, options: &Options) -> Vec<Finding> {
    let mut findings = toolchain::examine(course);
    findings.extend(machine::examine(&course.work_folder()));
    findings.extend(exercises::examine(course));
    let probed = sandbox::probe();
    let profile = probed
        .as_ref()
        .ok()
        .and_then(|capabilities| capabilities.profiles.first());
    let options = profile.map(|profile| Options {
        profile: *profile,
        ..options.clone()
    });
    findings.push(confinement::judge(probed));
    if let Some(options) = options {
        findings.extend(smoke_test::examine(course, &options));
    }
    findings
}

#[cfg(test)]
mod tests;
