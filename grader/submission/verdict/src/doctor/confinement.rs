//! Checks how well this machine can confine untrusted code.

use std::path::PathBuf;

use sandbox::{Capabilities, Profile, SandboxError};

use super::finding::{FIX_THE_MACHINE, Finding, State};
use crate::compile::CompileError;

pub(super) fn judge(probed: Result<Capabilities, SandboxError>) -> Finding {
    let capabilities = match probed {
        Ok(capabilities) => capabilities,
        Err(error) => {
            let remedy = "do not grade other people's code on this machine until this is fixed";
            return Finding::bad("sandbox", State::Missing, error.to_string(), remedy);
        }
    };
    let strictest = capabilities.strictest();
    if capabilities.missing.is_empty() {
        let version = capabilities.landlock_abi;
        let said = format!("`full` and `contained` can be set up (Landlock {version})");
        return Finding::good("sandbox", said);
    }
    let mut lacks = Vec::new();
    let mut remedies = Vec::new();
    for lack in &capabilities.missing {
        lacks.push(format!("{} ({})", lack.feature, lack.reason));
        remedies.push(lack.remedy.as_str());
    }
    remedies.dedup();
    let lacks = format!("this machine lacks {}", lacks.join(" and "));
    let (state, said) = match strictest {
        Profile::Full => (
            State::Weak,
            format!("the profile `full` can be set up, but `contained` cannot: {lacks}"),
        ),
        Profile::Contained => (
            State::Weak,
            format!(
                "only the profile `contained` works: {lacks}; `contained` blocks access to \
                 files and sockets, but does not hide the machine and its other processes"
            ),
        ),
        _ => (
            State::Missing,
            format!("other people's code cannot be graded here: {lacks}"),
        ),
    };
    Finding::bad("sandbox", state, said, remedies.join("; or "))
}

/// Judges an attempt to build a program in the sandbox, which gives the linker that worked.
pub(super) fn judge_compiler(tried: Result<Option<PathBuf>, CompileError>) -> Finding {
    let what = "confined build";
    let (cause, remedy) = match tried {
        Ok(linker) => {
            let linker = linker.unwrap_or_default();
            return Finding::good(what, format!("works, and links with {}", linker.display()));
        }
        Err(CompileError::Sandbox(SandboxError::Unsupported {
            trouble, remedy, ..
        })) => (trouble.cause, remedy),
        Err(error) => (error.to_string(), FIX_THE_MACHINE.to_owned()),
    };
    let said = format!(
        "the sandbox cannot build a program, so only your own code and the reference solutions can \
         be graded: {cause}"
    );
    Finding::bad(what, State::Missing, said, remedy)
}
