//! Compiler settings that make grading faster, and leave the behaviour of safe code as it is in
//! `cargo test`.

use std::process::{Command, Stdio};

use super::toolchain::Toolchain;

/// Turns off the standard library's checks for `unsafe` code, which submissions may not contain
/// anyway. Stable Rust disables these checks only together with debug assertions and overflow
/// checks, so we turn those two back on.
const WITHOUT_UB_CHECKS: [&str; 4] = [
    "-Cdebug-assertions=off",
    "-Coverflow-checks=on",
    "--cfg=debug_assertions",
    "-Aexplicit_builtin_cfgs_in_flags",
];
/// Inlines small functions in libraries, which halves the running time of most tests. Setting an
/// `opt-level` would compile much more slowly, and would prevent a submission from reusing the
/// libraries' instances of generic functions.
const LIBRARY_PASSES: [&str; 2] = [
    "-Cpasses=cgscc(inline,function(sroa,instsimplify,simplifycfg)),globaldce",
    "-Ccodegen-units=1",
];

/// Lets the compiler's allocator, jemalloc, use huge pages, which avoids most page faults. With a
/// single arena, the threads share these pages, so the kernel has fewer to clear.
pub(super) const HUGE_PAGES: (&str, &str) =
    ("MALLOC_CONF", "thp:always,metadata_thp:always,narenas:1");

/// Extra compiler arguments that speed up grading.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Tuning {
    /// The arguments for the libraries that tests are linked with.
    pub(super) libraries: Vec<&'static str>,
    /// The arguments for a submission and its tests. They run only once, so inlining would cost as
    /// much time as it saves.
    pub(super) submission: Vec<&'static str>,
}

impl Tuning {
    /// Returns the arguments for `toolchain`. They are empty if its compiler rejects any of them,
    /// as a future version might.
    pub(super) fn of(toolchain: &Toolchain) -> Self {
        let tuning = Self {
            libraries: [&WITHOUT_UB_CHECKS[..], &LIBRARY_PASSES].concat(),
            submission: WITHOUT_UB_CHECKS.to_vec(),
        };
        tuning.if_accepted_by(toolchain)
    }

    fn if_accepted_by(self, toolchain: &Toolchain) -> Self {
        if accepts(toolchain, &[&self.libraries[..], &self.submission].concat()) {
            self
        } else {
            Self::default()
        }
    }
}

/// Returns the extra arguments for a library that is otherwise compiled with a submission's
/// `arguments`.
pub(super) fn library_passes(arguments: &[String]) -> &'static [&'static str] {
    let is_tuned = arguments.iter().any(|given| given == WITHOUT_UB_CHECKS[0]);
    if is_tuned { &LIBRARY_PASSES } else { &[] }
}

/// Returns whether the compiler can build an empty library with these arguments.
fn accepts(toolchain: &Toolchain, arguments: &[&str]) -> bool {
    let Ok(folder) = crate::private::temp_dir() else {
        return false;
    };
    let compiled = Command::new(toolchain.rustc())
        .args(["-", "--crate-type=lib", "--out-dir"])
        .arg(folder.path())
        .args(arguments)
        .stdin(Stdio::null())
        .output();
    compiled.is_ok_and(|output| output.status.success())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::{Toolchain, Tuning};

    #[test]
    fn a_compiler_that_refuses_a_setting_gets_none() {
        let toolchain = Toolchain::find().unwrap();
        let tuning = Tuning {
            libraries: vec!["-Cpasses=no-such-pass"],
            submission: vec!["-Coverflow-checks=on"],
        };
        assert_eq!(tuning.if_accepted_by(&toolchain), Tuning::default());
    }

    #[test]
    fn debug_assertions_and_overflow_checks_stay_on() {
        let program = r#"fn main() {
            let fails = |check: fn()| std::panic::catch_unwind(check).is_err();
            let assertion = fails(|| debug_assert!(false));
            let sum = fails(|| drop(std::hint::black_box(u8::MAX) + 1));
            let power = fails(|| drop(std::hint::black_box(16u8).pow(2)));
            print!("assertion {assertion}, sum {sum}, power {power}");
        }"#;
        let toolchain = Toolchain::find().unwrap();
        let tuning = Tuning::of(&toolchain);
        assert_ne!(tuning, Tuning::default(), "this compiler is tuned");
        let folder = tempfile::tempdir().unwrap();
        let source = folder.path().join("a.rs");
        let binary = folder.path().join("a");
        std::fs::write(&source, program).unwrap();
        for arguments in [tuning.libraries, tuning.submission] {
            let mut rustc = Command::new(toolchain.rustc());
            rustc.arg(&source).arg("-o").arg(&binary).args(&arguments);
            let compiled = rustc.output().unwrap();
            assert!(compiled.status.success(), "{compiled:?}");
            let panics = Command::new(&binary).output().unwrap().stdout;
            assert_eq!(
                String::from_utf8_lossy(&panics),
                "assertion true, sum true, power true",
                "which of them panic with {arguments:?}"
            );
        }
    }
}
