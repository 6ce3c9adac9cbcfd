//! Repeats the grader's first stages: checking the rules and the prototype, and compiling.

use std::collections::BTreeMap;

use formats::catalogue::Exercise;
use formats::exported::Given;
use source::{Files, SourceTree, SyntaxError};
use source_checks::contract::{self, Probes};
use source_checks::policy::{self, Rules};

use super::outcome::{Checked, FailedTest, Outcome};
use super::stage::{self, Earlier, Stage};
use super::test_process::{self, TestBinary};
use super::warnings;
use crate::cargo::{self, Binary, Build, Diagnostic, Metadata};
use crate::exit::Failure;
use crate::sources;
use crate::workspace::Workspace;

pub struct Solution<'a> {
    workspace: &'a Workspace,
    exercise: &'a Exercise,
    package: &'a str,
    given: &'a Given,
    metadata: Metadata,
    /// The earlier exercises that this one depends on.
    earlier: Vec<&'a str>,
}

pub struct Compiled {
    /// The public tests, with the student's own solutions of earlier exercises.
    pub tests: TestBinary,
    /// The library with the student's tests blanked.
    pub sources: Files,
    pub warnings: Vec<String>,
    /// The lines for which the grader would refuse the code.
    pub refusals: Vec<String>,
}

impl<'a> Solution<'a> {
    pub fn new(
        workspace: &'a Workspace,
        exercise: &'a Exercise,
        given: &'a Given,
    ) -> Result<Self, Failure> {
        let package = exercise.spec.package.as_str();
        let used = given.packages[package].uses.iter().map(String::as_str);
        Ok(Self {
            workspace,
            exercise,
            package,
            given,
            metadata: cargo::metadata(workspace.root(), package)?,
            earlier: used
                .filter(|name| workspace.find_exercise(name).is_some())
                .collect(),
        })
    }

    /// Checks and compiles the `library`. The inner error explains why the public tests cannot run.
    pub fn compile(&self, library: &Files) -> Result<Result<Compiled, Checked>, Failure> {
        let tree = match SourceTree::parse(library) {
            Ok(tree) => tree.without_tests(),
            Err(errors) => return self.explain_syntax(library, &errors).map(Err),
        };
        // A line that the grader refuses is often only there for debugging, so the tests still run
        // if they can. If they cannot, that line is the likely cause.
        let refusals = self.refusals(&tree, &self.given.packages[self.package].linked);
        Ok(match self.compile_tree(tree, library)? {
            Ok(compiled) => Ok(Compiled {
                refusals,
                ..compiled
            }),
            Err(_) if !refusals.is_empty() => Err(Outcome::Refused(refusals).into()),
            Err(rejected) => Err(rejected),
        })
    }

    /// Compares the parsed `library` with the prototype, and compiles it.
    fn compile_tree(
        &self,
        tree: SourceTree,
        library: &Files,
    ) -> Result<Result<Compiled, Checked>, Failure> {
        let contract = self.workspace.contract(self.exercise)?;
        let breaches = contract::check(&tree, &contract);
        if !breaches.is_empty() {
            let located = breaches.iter().map(|breach| match breach.place {
                Some(_) => format!("crates/{}/{breach}", self.package),
                None => breach.to_string(),
            });
            return Ok(Err(Outcome::PrototypeBroken(located.collect()).into()));
        }

        // Rewrite the sources as the grader does.
        let tree = tree.without_test_functions();
        let probes = contract::probes(&contract);
        let mut admitted = policy::neutralise(&tree);
        if contract::shadows_trait_methods(&tree, &contract) {
            let tree = SourceTree::parse(&admitted).map_err(|errors| Failure::bug(&errors[0]))?;
            admitted = contract::hide_shadowing_methods(&tree, &contract);
        }
        let staged = stage::with_tests(admitted, &probes.code);

        // Building against the starters of earlier exercises shows that only their prototypes are
        // used. Running the tests then needs a second build, with the student's solutions.
        let binary = match self.stage().build(&staged, Earlier::Starters)? {
            Build::Errors(errors) => {
                // If the student has added a dependency, the policy gives the clearer message.
                let refusals = self.refusals(&tree, &self.metadata.dependencies);
                let outcome = if refusals.is_empty() {
                    self.classify_errors(errors, &probes)
                } else {
                    Outcome::Refused(refusals)
                };
                let notes = self.differences_from_cargo_test(&staged)?;
                return Ok(Err(Checked::with_notes(outcome, notes)));
            }
            Build::Binary(binary) if self.earlier.is_empty() => binary,
            Build::Binary(_) => match self.build_with_own(&staged)? {
                Ok(binary) => binary,
                Err(errors) => {
                    let outcome = Outcome::EarlierExerciseBroken(errors);
                    let notes = vec![self.note_on_references()];
                    return Ok(Err(Checked::with_notes(outcome, notes)));
                }
            },
        };

        let sources = tree.texts();
        Ok(Ok(Compiled {
            tests: self.tests_in(&binary),
            warnings: warnings::worth_showing(binary.warnings, self.package, library, &sources),
            sources,
            refusals: Vec::new(),
        }))
    }

    /// Builds the public tests with `sources` that report which code is reached.
    pub fn build_traced(&self, sources: Files) -> Option<TestBinary> {
        let own = self.own_earlier_sources().ok()?.ok()?;
        let staged = stage::with_tests(sources, "");
        match self.stage().build(&staged, Earlier::OwnTraced(&own)).ok()? {
            Build::Binary(binary) => Some(self.tests_in(&binary)),
            Build::Errors(_) => None,
        }
    }

    fn tests_in(&self, binary: &Binary) -> TestBinary {
        TestBinary {
            program: test_process::program(binary, self.workspace, self.exercise),
            module: stage::PUBLIC,
        }
    }

    /// Whether a test failed inside the student's solution to an earlier exercise.
    pub fn fails_in_earlier_exercise(&self, failed: &[FailedTest]) -> bool {
        let is_earlier = |place: &str| {
            self.earlier
                .iter()
                .any(|name| place.starts_with(&format!("crates/{name}/")))
        };
        failed
            .iter()
            .filter_map(|test| test.cause.place.as_deref())
            .any(is_earlier)
    }

    fn stage(&self) -> Stage<'_> {
        Stage {
            root: self.workspace.root(),
            target: &self.metadata.target,
            given: self.given,
            package: self.package,
            earlier_exercises: &self.earlier,
        }
    }

    /// Describes each line that breaks the grader's rules. `linked` names the crates that the code
    /// is compiled with.
    fn refusals(&self, tree: &SourceTree, linked: &[String]) -> Vec<String> {
        let rules = Rules::new(&self.exercise.spec, linked.iter().map(String::as_str));
        policy::inspect(tree, &rules)
            .iter()
            .map(|refusal| format!("crates/{}/{refusal}", self.package))
            .collect()
    }

    /// Reports syntax errors in the compiler's words if possible, which are clearer than our
    /// parser's.
    fn explain_syntax(&self, library: &Files, errors: &[SyntaxError]) -> Result<Checked, Failure> {
        let mut files = sources::rust_files(&self.workspace.folder(self.exercise))?.files;
        files.extend(library.clone());
        let path_of = |error: &SyntaxError| format!("crates/{}/{}", self.package, error.path);
        let mut explained = match self.stage().build(&files, Earlier::Starters)? {
            Build::Errors(found) => found,
            Build::Binary(_) => Vec::new(),
        };
        explained.retain(|found| errors.iter().any(|error| path_of(error) == found.file));
        let outcome = if explained.is_empty() {
            let located = errors
                .iter()
                .map(|error| format!("crates/{}/{error}", self.package));
            Outcome::Unreadable(located.collect())
        } else {
            Outcome::DoesNotCompile(rendered(explained))
        };
        // This matches both `#[test]` and `#[tokio::test]`.
        let has_tests = errors
            .iter()
            .any(|error| library[&error.path].contains("test]"));
        let note = "A syntax error in one of your own tests also breaks your solution if both are \
                    in the same file.";
        let mut notes = Vec::new();
        if has_tests {
            notes.push(note.to_owned());
        }
        Ok(Checked::with_notes(outcome, notes))
    }

    /// Classifies the compiler's errors. Those in `src/` come first, since they may cause the
    /// others.
    fn classify_errors(&self, mut errors: Vec<Diagnostic>, probes: &Probes) -> Outcome {
        let folder = format!("crates/{}", self.package);
        let sources = format!("{folder}/src/");
        let probe_file = format!("{folder}/{}", stage::PROBES);
        let failed_probes = errors.extract_if(.., |error| error.file == probe_file);
        let breaches: Vec<String> = failed_probes
            .map(|error| match probes.explain(error.line) {
                Some(probe) => format!(
                    "`{}` does not match the prototype ({}): {}",
                    probe.item, probe.claim, error.message
                ),
                None => format!("the code does not match the prototype: {}", error.message),
            })
            .collect();
        if !breaches.is_empty() && !errors.iter().any(|error| error.file.starts_with(&sources)) {
            return Outcome::PrototypeBroken(breaches);
        }
        errors.sort_by_key(|error| !error.file.starts_with(&sources));
        Outcome::DoesNotCompile(rendered(errors))
    }

    /// Builds against the student's own solutions to earlier exercises. The inner error lists the
    /// problems that prevent this.
    fn build_with_own(&self, staged: &Files) -> Result<Result<Binary, Vec<String>>, Failure> {
        let own = match self.own_earlier_sources()? {
            Ok(own) => own,
            Err(problem) => return Ok(Err(vec![problem])),
        };
        Ok(match self.stage().build(staged, Earlier::Own(&own))? {
            Build::Binary(binary) => Ok(binary),
            Build::Errors(errors) => Err(rendered(errors)),
        })
    }

    /// Reads the student's solutions to earlier exercises. The inner error names an unreadable one.
    fn own_earlier_sources(&self) -> Result<Result<BTreeMap<&str, Files>, String>, Failure> {
        let mut own = BTreeMap::new();
        for name in &self.earlier {
            match sources::library(&self.workspace.folder_of(name))? {
                Ok(library) => own.insert(*name, library),
                Err(message) => return Ok(Err(format!("{name}: {message}"))),
            };
        }
        Ok(Ok(own))
    }

    /// Returns notes on why the code might compile with `cargo test`, but not for the grader.
    fn differences_from_cargo_test(&self, staged: &Files) -> Result<Vec<String>, Failure> {
        let mut notes = Vec::new();
        if !self.earlier.is_empty() && self.build_with_own(staged)?.is_ok() {
            notes.push(format!(
                "{} Items that you have added there do not exist for the grader; move them into \
                 crates/{}.",
                self.note_on_references(),
                self.package
            ));
        }
        let used = self.given.packages[self.package].uses.iter();
        for name in used.map(String::as_str).chain([self.package]) {
            let is_exercise = self.workspace.find_exercise(name).is_some();
            let folder = self.workspace.folder_of(name);
            for path in sources::edited(&folder, &self.given.packages[name].files) {
                if path == "Cargo.toml" || (!is_exercise && path.starts_with("src/")) {
                    notes.push(format!(
                        "You have changed crates/{name}/{path}. The grader uses the original \
                         file, and so does this check."
                    ));
                }
            }
        }
        Ok(notes)
    }

    /// Returns the note that the grader uses the reference solutions of earlier exercises.
    pub fn note_on_references(&self) -> String {
        format!(
            "The grader builds with the course's {}, not with yours.",
            self.earlier.join(" and ")
        )
    }
}

fn rendered(errors: Vec<Diagnostic>) -> Vec<String> {
    errors.into_iter().map(|error| error.rendered).collect()
}
