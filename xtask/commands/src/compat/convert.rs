//! Converts between the argument types of version 0.2.0 and the current ones.

use super::types::{self, GradescopeArgs, Invocation, OtherWorkArgs, OverwriteArgs, Verb};
use crate::args::{self, BookArgs, Command};

/// Converts both ways between the two structs with this name, by copying the listed fields. Newer
/// fields get their default values. A nested struct follows a semicolon, with its old and new name.
macro_rules! convert {
    ($name:ident: $($field:ident),+ $(; $old:ident => $new:ident)?) => {
        impl From<&args::$name> for types::$name {
            fn from(new: &args::$name) -> Self {
                Self {
                    $($field: new.$field.clone(),)+
                    $($old: (&new.$new).into(),)?
                }
            }
        }

        impl From<&types::$name> for args::$name {
            #[allow(clippy::needless_update, reason = "the command may get more flags")]
            fn from(old: &types::$name) -> Self {
                Self {
                    $($field: old.$field.clone(),)+
                    $($new: (&old.$old).into(),)?
                    ..Self::default()
                }
            }
        }
    };
}

convert!(
    GradeArgs: exercises, submission, tests, overlay, format, output, sandbox, jobs, seed;
    whole => whole_class
);
convert!(
    ClassArgs: class, roster, trust_roster, gradebook, rules, html, without_names, similar,
    feedback, grades, column, csv, excel, junit, prefix, shard, results_of, limit
);
convert!(CorrectArgs: student, exercise, points, reason, withdraw, gradebook);
convert!(SimilarArgs: exercises, class, roster, rules, prefix, to);
convert!(SimulateArgs: exercises, students, seed, to, platform, zip);
convert!(VerifyArgs: exercises, repeat, variants, jobs);
convert!(MutantsArgs: exercises, write, record, convert, generated, jobs);
convert!(ExportArgs: exercises, to, gradescope);
convert!(NewArgs: name);
convert!(ConceptsArgs: exercises);
convert!(GenerateArgs: check, contract);

impl From<&args::SimilarArgs> for OtherWorkArgs {
    fn from(new: &args::SimilarArgs) -> Self {
        Self {
            earlier: new.earlier.clone(),
            reference: new.reference,
        }
    }
}

impl Verb {
    pub(super) fn to_command(&self) -> Command {
        match self {
            Self::Grade(old) => Command::Grade(Box::new(old.as_ref().into())),
            Self::Correct(old) => Command::Correct(old.into()),
            Self::Similar(old) => Command::Similar(old.into()),
            Self::SimulateClass(old) => Command::SimulateClass(old.into()),
            Self::Verify(old) => Command::Verify(old.into()),
            Self::Mutants(old) => Command::Mutants(old.into()),
            Self::Export(old) => Command::Export(old.into()),
            Self::New(old) => Command::New(old.into()),
            Self::Concepts(old) => Command::Concepts(old.into()),
            Self::Generate(old) => Command::Generate(old.into()),
            Self::Book => Command::Book(BookArgs::default()),
            Self::Doctor => Command::Doctor,
            Self::Dist => Command::Dist,
        }
    }
}

impl Invocation {
    fn new(verb: Verb) -> Self {
        Self {
            verb,
            gradescope: GradescopeArgs::default(),
            messages: false,
            public: false,
            keep_survivors: false,
            update: false,
            no_diagnosis: false,
            verbose: false,
            plan: None,
            other_work: OtherWorkArgs::default(),
            overwrite: OverwriteArgs::default(),
            final_marks: None,
            book: BookArgs::default(),
        }
    }

    pub(super) fn from_grade(new: &args::GradeArgs) -> Self {
        let mut old = types::GradeArgs::from(new);
        old.overlay = new.overlay_or_spec().map(Into::into);
        Self {
            gradescope: GradescopeArgs {
                results: new.results.clone(),
                ..GradescopeArgs::default()
            },
            no_diagnosis: new.no_diagnosis,
            verbose: new.verbose,
            overwrite: OverwriteArgs {
                overwrite: new.whole_class.overwrite.clone(),
                overwrite_all: new.whole_class.overwrite_all,
            },
            final_marks: new.whole_class.final_marks.clone(),
            ..Self::new(Verb::Grade(Box::new(old)))
        }
    }

    /// Returns `None` for a command that [`Verb`] does not have.
    pub(super) fn from_command(command: &Command) -> Option<Self> {
        Some(match command {
            Command::Grade(new) => Self::from_grade(new),
            Command::Similar(new) => Self {
                other_work: new.into(),
                ..Self::new(Verb::Similar(new.into()))
            },
            Command::Mutants(new) => Self {
                messages: new.messages,
                public: new.public,
                keep_survivors: new.keep_survivors,
                ..Self::new(Verb::Mutants(new.into()))
            },
            Command::Export(new) => Self {
                gradescope: GradescopeArgs {
                    results: new.autograder.results.clone(),
                    timeout: new.autograder.timeout,
                    no_diagnosis: new.autograder.no_diagnosis,
                    overlay: new.overlay_or_spec().map(Into::into),
                },
                plan: new.plan.clone(),
                ..Self::new(Verb::Export(new.into()))
            },
            Command::Book(new) => Self {
                book: new.clone(),
                ..Self::new(Verb::Book)
            },
            Command::Correct(new) => Self::new(Verb::Correct(new.into())),
            Command::SimulateClass(new) => Self::new(Verb::SimulateClass(new.into())),
            Command::Verify(new) => Self {
                update: new.update,
                ..Self::new(Verb::Verify(new.into()))
            },
            Command::New(new) => Self::new(Verb::New(new.into())),
            Command::Concepts(new) => Self::new(Verb::Concepts(new.into())),
            Command::Generate(new) => Self::new(Verb::Generate(new.into())),
            Command::Doctor => Self::new(Verb::Doctor),
            Command::Dist => Self::new(Verb::Dist),
            _ => return None,
        })
    }

    pub(super) fn to_command(&self) -> Command {
        let mut command = self.verb.to_command();
        match &mut command {
            Command::Grade(new) => {
                new.results = self.gradescope.results.clone();
                new.no_diagnosis = self.no_diagnosis;
                new.verbose = self.verbose;
                new.whole_class.overwrite = self.overwrite.overwrite.clone();
                new.whole_class.overwrite_all = self.overwrite.overwrite_all;
                new.whole_class.final_marks = self.final_marks.clone();
            }
            Command::Similar(new) => {
                new.earlier = self.other_work.earlier.clone();
                new.reference = self.other_work.reference;
            }
            Command::Mutants(new) => {
                new.messages = self.messages;
                new.public = self.public;
                new.keep_survivors = self.keep_survivors;
            }
            Command::Export(new) => {
                new.autograder.results = self.gradescope.results.clone();
                new.autograder.timeout = self.gradescope.timeout;
                new.autograder.no_diagnosis = self.gradescope.no_diagnosis;
                new.overlay = self.gradescope.overlay.clone();
                new.plan = self.plan.clone();
            }
            Command::Verify(new) => new.update = self.update,
            Command::Book(new) => *new = self.book.clone(),
            _ => {}
        }
        command
    }
}
