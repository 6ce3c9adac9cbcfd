//! Compiles a student's own tests the way `cargo test` does: as a separate crate with libtest's
//! harness, linked against a library that is already compiled.
//!
//! The tests can therefore use only the library's public items, and their compiler never sees the
//! library's sources.

use std::path::Path;

use sandbox::Profile;
use source::{Files, ROOT_FILE};

use super::diagnostics::{self, CrateError, LIBRARY_ERROR_CODES};
use super::error::CompileError;
use super::recipe::Recipe;
use super::{Binary, bare_command, run_compiler, why_stopped};
use crate::stage::{self, Names};

/// The library's sources get their own folder, so that a location in them is never mistaken for one
/// in the tests.
const LIBRARY_FOLDER: &str = "solution";

/// The result of compiling a crate.
#[derive(Debug)]
pub enum CompiledCrate {
    /// The crate compiled to this library or program.
    Binary(Binary),
    /// The compiler rejected the crate. There is at least one error.
    Rejected(Vec<CrateError>),
    /// The compiler crashed or exceeded a limit. The text says which.
    Stopped(String),
}

/// Compiles libraries and test crates for one exercise.
#[derive(Debug, Clone, Copy)]
pub struct CrateCompiler<'a> {
    /// The exercise's recipe. The reference that it links for the hidden tests is left out.
    pub recipe: &'a Recipe,
    /// The sandbox profile for the compiler.
    pub profile: Profile,
    /// The folder for staged sources and compiled files.
    pub work_folder: &'a Path,
}

impl CrateCompiler<'_> {
    /// Compiles a library from the course's own sources, which may select a mutant with
    /// [`Names::mutant_selector`].
    ///
    /// Fails if the machine, the toolchain or the sandbox does.
    pub fn library(&self, files: &Files, names: &Names) -> Result<CompiledCrate, CompileError> {
        let in_folder = |path: &str| format!("{LIBRARY_FOLDER}/{path}");
        let files = stage::with_selector(files, names);
        let files = files
            .into_iter()
            .map(|(path, text)| (in_folder(&path), text));
        let name = &self.recipe.crate_name;
        let arguments = [
            &in_folder(ROOT_FILE),
            &format!("--crate-name={name}"),
            "--crate-type=rlib",
            "--cap-lints=allow",
            // Use the same value for every version of the library, so that their types have the
            // same ids.
            "-Cmetadata=under-test",
        ];
        let output = format!("lib{name}.rlib");
        self.compile(&files.collect(), &arguments, None, &output)
    }

    /// Compiles the tests in `files`, with `root` as the crate root. They refer to `library` by the
    /// exercise's name.
    ///
    /// Fails if the machine, the toolchain or the sandbox does. If the compiler fails only on these
    /// particular tests, the result is [`CompiledCrate::Stopped`] instead.
    pub fn tests(
        &self,
        library: &Binary,
        root: &str,
        files: &Files,
    ) -> Result<CompiledCrate, CompileError> {
        let why = match self.compile_tests(library, root, files) {
            Err(CompileError::Compiler(_)) => "the compiler or the linker failed on these sources",
            Err(CompileError::Stage(_)) => {
                "the test files cannot be written to disk under these names"
            }
            compiled => return compiled,
        };
        // Blame the tests only if an empty test crate does compile.
        match self.compile_tests(library, "control.rs", &Files::new())? {
            CompiledCrate::Binary(_) => Ok(CompiledCrate::Stopped(why.to_owned())),
            failure => Err(CompileError::Compiler(format!("{failure:?}"))),
        }
    }

    fn compile_tests(
        &self,
        library: &Binary,
        root: &str,
        files: &Files,
    ) -> Result<CompiledCrate, CompileError> {
        let name = &self.recipe.crate_name;
        let mut files = files.clone();
        // Link the library even if the tests never use it, because it must consume the grader's
        // request from standard input.
        *files.entry(root.to_owned()).or_default() += &format!("\nextern crate {name} as _;\n");
        let arguments = [
            root,
            "--test",
            "--crate-name=own_tests",
            &format!("--extern={name}={}", library.path.display()),
            "-Awarnings",
            // A test that panics on purpose would allow these lints, but the student's lint
            // attributes have been removed.
            "-Aarithmetic_overflow",
            "-Aunconditional_panic",
            "-Funsafe_code",
            "-Cstrip=symbols",
        ];
        self.compile(&files, &arguments, Some(library), "tests")
    }

    fn compile(
        &self,
        files: &Files,
        arguments: &[&str],
        library: Option<&Binary>,
        output: &str,
    ) -> Result<CompiledCrate, CompileError> {
        let sources = stage::lay_out(&self.work_folder.join("stage"), files)?;
        let binary = Binary::reserve(self.work_folder, output)?;
        let mut command = bare_command(self.recipe, sources.path(), &binary.path, self.profile)?
            .args(arguments.iter().copied())
            .args(self.recipe.arguments_without_reference())
            .args(["--error-format=json", "-Cembed-bitcode=no", "-Cdebuginfo=0"])
            .arg(format!("--remap-path-prefix={}=", sources.path().display()))
            .args(["-o".to_owned(), binary.path.display().to_string()]);
        if let Some(folder) = library.and_then(|library| library.path.parent()) {
            command = command.readable(folder);
        }
        let output = run_compiler(&command, self.profile)?;
        if output.success() && binary.path.exists() {
            return Ok(CompiledCrate::Binary(binary));
        }
        if let Some(path) = self.recipe.lost_library() {
            return Err(CompileError::lost(path));
        }
        let mut errors = diagnostics::read_crate_errors(&output.stderr.text, files);
        let is_damage = |error: &&CrateError| {
            let code = error.code.as_deref();
            code.is_some_and(|code| LIBRARY_ERROR_CODES.contains(&code))
        };
        if let Some(error) = errors.iter().find(is_damage) {
            return Err(CompileError::Dependency(error.message.clone()));
        }
        errors.retain(|error| !error.places.is_empty());
        if errors.is_empty() {
            return why_stopped(&output).map(CompiledCrate::Stopped);
        }
        Ok(CompiledCrate::Rejected(errors))
    }
}
