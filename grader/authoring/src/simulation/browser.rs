//! A simulation compiled to WebAssembly, for the book.

use std::error::Error;
use std::path::PathBuf;

use rules::source::Files;
use toml_edit::DocumentMut;
use verdict::course::{Exercise, SIMULATION};

use super::{Workspace, patches};

/// Unlike `wasm32-unknown-unknown`, it has the clock that tokio reads.
const TARGET: &str = "wasm32-wasip1";

/// Optimises for size, but keeps the native build's assertions so that stories behave the same.
const PROFILE: [&str; 10] = [
    "opt-level='s'",
    "codegen-units=1",
    "strip=true",
    // `.cargo/config.toml` says why macros must not be stripped.
    "build-override.strip='none'",
    "debug-assertions=true",
    "overflow-checks=true",
    "package.'*'.debug-assertions=false",
    // No story uses these, so optimising them would only take time.
    "package.proptest.opt-level=0",
    "package.rand.opt-level=0",
    "package.regex-syntax.opt-level=0",
];

#[derive(Debug, thiserror::Error)]
#[error("Rust's target for WebAssembly is not installed; run `rustup target add {TARGET}`")]
pub(crate) struct MissingTarget;

/// Returns whether the exercise has stories, and its simulation has not opted out of the browser.
pub(crate) fn runs_in_browser(exercise: &Exercise) -> Result<bool, Box<dyn Error>> {
    if patches::mutant_names(exercise)?.is_empty() {
        return Ok(false);
    }
    let path = exercise.folder.join(SIMULATION).join("Cargo.toml");
    let manifest: DocumentMut = rules::text::read(&path)
        .map_err(|error| format!("cannot read {}: {error}", path.display()))?
        .parse()?;
    let setting = ["package", "metadata", "splitbrain", "browser"]
        .into_iter()
        .try_fold(manifest.as_item(), |table, key| table.get(key));
    setting
        .map_or(Some(true), |setting| setting.as_bool())
        .ok_or_else(|| format!("`browser` in {} must be true or false", path.display()).into())
}

impl Workspace<'_> {
    pub(crate) fn compile_for_browser(&self, sources: &Files) -> Result<Vec<u8>, Box<dyn Error>> {
        let mut cargo = self.cargo_build(sources)?;
        cargo.args(["--release", "--target", TARGET]);
        cargo.args(PROFILE.map(|setting| format!("--config=profile.release.{setting}")));
        // The messages of panics name source files, and the book may be published.
        let course = self
            .exercise
            .folder
            .ancestors()
            .nth(2)
            .map(std::path::absolute);
        let private: [Option<PathBuf>; 2] = [std::env::home_dir(), course.and_then(Result::ok)];
        let remapped = private
            .iter()
            .flatten()
            .map(|it| format!("--remap-path-prefix={}=", it.display()));
        let flags = toml_edit::Array::from_iter(remapped.chain(["--cap-lints=warn".to_owned()]));
        cargo.arg(format!("--config=target.{TARGET}.rustflags={flags}"));
        cargo
            .env_remove("RUSTFLAGS")
            .env_remove("CARGO_ENCODED_RUSTFLAGS");
        match super::build_executable(&mut cargo) {
            Ok(module) => Ok(std::fs::read(module)?),
            // The code of "can't find crate for `core`".
            Err(super::SimulationError::Rejected { diagnostics })
                if diagnostics.contains("E0463") =>
            {
                Err(MissingTarget.into())
            }
            Err(error) => Err(error.into()),
        }
    }
}
