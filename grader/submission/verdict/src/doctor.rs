//! The `doctor` command, which checks whether this machine can grade and explains how to fix any
//! problems.

use course::Course;
use sandbox::{Capabilities, Profile};

use crate::compile::try_toolchain;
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
/// submission. That uses the strictest sandbox profile that works, whatever `options` says.
pub fn examine(course: &Course, options: &Options) -> Vec<Finding> {
    let mut findings = toolchain::examine(course);
    let can_build = is_fit(&findings);
    findings.extend(machine::examine(&course.work_folder()));
    findings.extend(exercises::examine(course));

    let probed = sandbox::probe();
    let mut profile = probed
        .as_ref()
        .map_or(Profile::Off, Capabilities::strictest);
    findings.push(confinement::judge(probed));
    if !can_build {
        return findings;
    }
    if profile.confines() {
        let tried = try_toolchain(course, profile);
        if tried.is_err() {
            profile = Profile::Off;
        }
        findings.push(confinement::judge_compiler(tried));
    }

    findings.push(machine::check_waiting(profile));
    let options = Options {
        profile,
        ..options.clone()
    };
    findings.extend(smoke_test::examine(course, &options));
    findings
}

#[cfg(test)]
mod tests;
