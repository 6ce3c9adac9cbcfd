//! Checks the compiler, cargo and the linker.

use std::path::{Path, PathBuf};

use course::Course;
use sandbox::Profile;
use sandbox::tools::first_line;

use super::finding::{FIX_THE_MACHINE, Finding, State, is_fit};
use crate::compile::{CompileError, try_toolchain};

const GET_RUST: &str = "install Rust from https://rustup.rs, or run `rustup update`";

pub(super) fn examine(course: &Course) -> Vec<Finding> {
    let needed = course.shared_by_packages("rust-version");
    let mut findings: Vec<Finding> = ["rustc", "cargo"]
        .into_iter()
        .map(|tool| judge(tool, version_of(tool).as_deref(), needed.as_deref()))
        .collect();
    if is_fit(&findings) {
        findings.push(check_linker(try_toolchain(course, Profile::Off)));
    }
    findings
}

/// Returns the first line that `tool --version` prints.
fn version_of(tool: &str) -> Option<String> {
    // Prefer the programs that the variables `RUSTC` and `CARGO` name.
    let program = std::env::var_os(tool.to_uppercase()).unwrap_or_else(|| tool.into());
    first_line(program, &["--version"], Path::new("."))
}

/// Checks that the tool's version output, `said`, shows at least the version `needed`.
pub(super) fn judge(tool: &str, said: Option<&str>, needed: Option<&str>) -> Finding {
    let Some(said) = said else {
        return Finding::bad(tool, State::Missing, "cannot be run", GET_RUST);
    };
    let said = super::render::printable(said);
    match (parse_version(&said), needed.and_then(parse_version)) {
        (Some(have), Some(need)) if have < need => Finding::bad(
            tool,
            State::Missing,
            format!(
                "{said}; the course needs {} or newer",
                needed.unwrap_or_default()
            ),
            GET_RUST,
        ),
        (None, _) => Finding::bad(
            tool,
            State::Weak,
            format!("reports no version number: {said}"),
            "check that this is Rust's own tool and not a wrapper",
        ),
        _ => Finding::good(tool, said),
    }
}

/// Judges an attempt to build a program without the sandbox, which gives the linker that worked.
pub(super) fn check_linker(tried: Result<Option<PathBuf>, CompileError>) -> Finding {
    let (said, remedy) = match tried {
        Ok(linker) => {
            let linker = linker.unwrap_or_else(|| "cc".into());
            let version = first_line(linker, &["--version"], Path::new("."));
            return Finding::good("linker", version.as_deref().unwrap_or("works"));
        }
        Err(CompileError::Compiler(said)) => (
            said,
            "install or repair a C compiler (`build-essential` on Debian and Ubuntu, `gcc` \
             elsewhere), which rustc needs for linking",
        ),
        Err(error) => (error.to_string(), FIX_THE_MACHINE),
    };
    Finding::bad("linker", State::Missing, said, remedy)
}

/// Parses the first version number in `text`, such as `(1, 88, 0)` from `rustc 1.88.0-nightly (…)`.
fn parse_version(text: &str) -> Option<(u32, u32, u32)> {
    let word = text
        .split(' ')
        .find(|word| word.starts_with(|first: char| first.is_ascii_digit()))?;
    let number = word.split(['-', '+']).next()?;
    let mut parts = number.split('.').map(str::parse);
    let mut next = || parts.next().unwrap_or(Ok(0)).ok();
    Some((next()?, next()?, next()?))
}
