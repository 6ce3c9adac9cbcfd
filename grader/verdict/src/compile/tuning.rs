//! Compiler settings that make grading faster, and leave the behaviour of safe code as it is in `cargo test`.

use std::process::{Command, Stdio};

use super::toolchain::Toolchain;

/// Drops the checks that the standard library has for `unsafe` code, which no submission may contain. Stable Rust turns them
/// off only together with debug assertions and overflow checks, so these two are turned on again.
const WITHOUT_UB_CHECKS: [&str; 4] = [
    "-Cdebug-assertions=off",
    "-Coverflow-checks=on",
    "--cfg=debug_assertions",
    "-Aexplicit_builtin_cfgs_in_flags",
];
/// Libraries get their small functions inlined, which halves the time of most tests. An `opt-level` would take much longer
/// to compile, and would keep a submission from reusing the libraries' instances of generic functions.
const LIBRARY_PASSES: [&str; 2] = [
    "-Cpasses=cgscc(inline,function(sroa,instsimplify,simplifycfg)),globaldce",
    "-Ccodegen-units=1",
];

/// The variable that lets the compiler's allocator, jemalloc, use huge pages: it spares the compiler most page faults.
/// With one arena, the threads share these pages, so the kernel has fewer to clear.
pub(super) const HUGE_PAGES: (&str, &str) =
    ("MALLOC_CONF", "thp:always,metadata_thp:always,narenas:1");

/// Additional arguments of the compiler.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Tuning {
    /// For the libraries that tests are linked with.
    pub(super) libraries: Vec<&'static str>,
    /// For a submission with its tests. They run once: inlining would take as long as it saves.
    pub(super) submission: Vec<&'static str>,
}

impl Tuning {
    /// The settings for `toolchain`: none if its compiler refuses one of them, as a later one may.
    pub(super) fn of(toolchain: &Toolchain) -> Self {
        let tuning = Self {
            libraries: [&WITHOUT_UB_CHECKS[..], &LIBRARY_PASSES].concat(),
            submission: WITHOUT_UB_CHECKS.to_vec(),
        };
        tuning.if_accepted_by(toolchain)
    }

    fn if_accepted_by(self, toolchain: &Toolchain) -> Self {
        match accepts(toolchain, &[&self.libraries[..], &self.submission].concat()) {
            true => self,
            false => Self::default(),
        }
    }
}

/// The further arguments for a library that is otherwise compiled as a submission is, with these `arguments`.
pub(super) fn library_passes(arguments: &[String]) -> &'static [&'static str] {
    let is_tuned = arguments.iter().any(|given| given == WITHOUT_UB_CHECKS[0]);
    if is_tuned { &LIBRARY_PASSES } else { &[] }
}

/// Whether the compiler compiles an empty library with these arguments.
fn accepts(toolchain: &Toolchain, arguments: &[&str]) -> bool {
    let Ok(folder) = tempfile::tempdir() else {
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
        let (source, binary) = (folder.path().join("a.rs"), folder.path().join("a"));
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
