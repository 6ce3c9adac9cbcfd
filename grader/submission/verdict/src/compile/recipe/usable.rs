//! Checks that an exercise's compiled dependencies work, before any submission is compiled against
//! them.

use std::path::Path;

use sandbox::Profile;
use source::{Files, ROOT_FILE};

use super::Recipe;
use crate::compile::{CompileError, Compiled, Diagnostic, compile};
use crate::stage::{BuildRequest, Names, stage};

/// Compiles and links an otherwise empty crate that uses every dependency.
pub(super) fn check(recipe: &Recipe, work_folder: &Path) -> Result<(), CompileError> {
    let files = Files::from([(ROOT_FILE.to_owned(), recipe.every_extern())]);
    let names = Names::fresh();
    let staged = stage(
        &work_folder.join("stage"),
        &BuildRequest::new(&files, &[], &names),
    )?;
    // This is only the course's code and its dependencies, so it needs no sandbox.
    match compile(recipe, &staged, Profile::Off, work_folder)? {
        Compiled::Binary(_) => Ok(()),
        Compiled::Rejected(errors) => Err(classify_errors(&errors)),
        Compiled::Stopped(why) => Err(CompileError::Compiler(why)),
    }
}

/// Explains why the empty crate was rejected. An error with a code must be about the harness. An
/// error without one means that a library cannot be loaded, for example from a disk mounted
/// `noexec`.
fn classify_errors(errors: &[Diagnostic]) -> CompileError {
    match errors.iter().find(|error| error.code.is_some()) {
        Some(error) => CompileError::Harness(error.to_string()),
        None => CompileError::Dependency(errors[0].to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::classify_errors;
    use crate::compile::{Diagnostic, Side};

    fn said_of(code: Option<&str>, message: &str) -> String {
        let error = Diagnostic {
            code: code.map(str::to_owned),
            message: message.to_owned(),
            label: None,
            help: None,
            side: Side::Nowhere,
            hidden_place: None,
            unlinked: None,
        };
        classify_errors(&[error]).to_string()
    }

    #[test]
    fn a_compiler_that_is_too_old_is_not_blamed_on_the_disk() {
        let old = said_of(
            Some("E0658"),
            "use of unstable library feature `let_chains`",
        );
        assert!(old.contains("or newer") && !old.contains("disk"), "{old}");
        let noexec = said_of(None, "libserde_derive.so: failed to map segment");
        assert!(noexec.contains("a disk mounted `noexec`"), "{noexec}");
    }
}
