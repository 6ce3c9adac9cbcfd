//! Collects the compiler's warnings for one of the course's own libraries.

use std::path::Path;

use sandbox::{Command, Profile};
use source::{Files, ROOT_FILE};

use super::error::CompileError;
use super::recipe::Recipe;

/// Returns the compiler's warnings and errors for the library made of `files`, each as one line
/// with its location. The lints in `allowed` are turned off.
///
/// This only type-checks the library, so it is much faster than a build.
///
/// Fails if the machine or the toolchain does.
pub fn warnings(
    recipe: &Recipe,
    files: &Files,
    allowed: &[&str],
    work_folder: &Path,
) -> Result<Vec<String>, CompileError> {
    let folder = crate::stage::lay_out(&work_folder.join("stage"), files)?;
    let mut command = Command::new(&recipe.rustc)
        .args(["--crate-name", &recipe.crate_name, ROOT_FILE])
        .args([
            "--crate-type=lib",
            "--emit=metadata",
            "--error-format=short",
        ])
        .args(["--out-dir", "."])
        .args(allowed.iter().map(|lint| format!("-A{lint}")))
        .args(recipe.arguments.iter().cloned())
        .folder(folder.path());
    for (name, value) in &recipe.environment {
        command = command.env(name, value);
    }
    // These are the course's own sources, so they need no sandbox.
    let output = super::run_compiler(&command, Profile::Off)?;
    let said = output.stderr.text.lines();
    let warnings = said.filter(|line| line.contains(": warning: ") || line.contains(": error"));
    Ok(warnings.map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compile::Toolchain;

    fn check(text: &str, allowed: &[&str], expect: &[&str]) {
        let toolchain = Toolchain::find().unwrap();
        let recipe = serde_json::json!({
            "fingerprint": "",
            "crate_name": "clock",
            "rustc": toolchain.rustc(),
            "sysroot": toolchain.sysroot,
            "arguments": ["--edition=2024"],
            "environment": [],
            "dependency_folders": [],
            "libraries": [],
        });
        let recipe: Recipe = serde_json::from_value(recipe).unwrap();
        let files = Files::from([(ROOT_FILE.to_owned(), text.to_owned())]);
        let folder = tempfile::tempdir().unwrap();
        let found = warnings(&recipe, &files, allowed, folder.path()).unwrap();
        assert_eq!(found.len(), expect.len(), "{found:#?}");
        for (found, part) in found.iter().zip(expect) {
            assert!(found.contains(part), "{found} lacks {part}");
        }
    }

    #[test]
    fn a_warning_is_told_with_its_place_unless_its_lint_is_allowed() {
        let text = "pub fn f(a: u8) {\n    let mut b = vec![1];\n    drop(b);\n}\n";
        let [parameter, mutable] = ["src/lib.rs:1:10: warning", "src/lib.rs:2:9: warning"];
        check(text, &[], &[mutable, parameter]);
        check(text, &["unused_variables"], &[mutable]);
    }

    #[test]
    fn a_clean_library_has_none_and_a_broken_one_has_its_error() {
        check("pub fn f() {}\n", &[], &[]);
        check(
            "pub fn f() -> u8 {\n    let a = 1;\n}\n",
            &[],
            &["error[E0308]"],
        );
    }
}
