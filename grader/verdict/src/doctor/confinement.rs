//! Checks how well this machine can confine untrusted code.

use sandbox::{Capabilities, Profile, SandboxError};

use super::finding::{Finding, State};

pub(super) fn judge(probed: Result<Capabilities, SandboxError>) -> Finding {
    let capabilities = match probed {
        Ok(capabilities) => capabilities,
        Err(error) => {
            let remedy = "do not grade other people's code on this machine until this is fixed";
            return Finding::bad("sandbox", State::Missing, error.to_string(), remedy);
        }
    };
    let strictest = capabilities.strictest();
    if strictest == Profile::Full {
        let said = format!("all profiles work (Landlock {})", capabilities.landlock_abi);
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
