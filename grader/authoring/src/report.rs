//! What `verify` found.

use std::time::Duration;

/// The laws, by their number in the design.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Law {
    /// The reference scores 100.
    Reference = 1,
    /// Starter and default-value stub compile, the starter without a warning, and score 0.
    Nothing = 2,
    /// Every mutant fits, compiles, and dies by every test that it names.
    Mutants = 3,
    /// Each hidden test kills at least one mutant.
    NoIdleTest = 4,
    /// Spec, contract, tests and mutants agree; every concept code is bound.
    Agreement = 5,
    /// The handout is whole, its example runs, and what it names exists; the reference's modules
    /// depend on each other in no circle.
    Handout = 6,
    /// The errata name every difference between contract and syllabus.
    Errata = 7,
    /// Repeated runs agree.
    Repeatable = 8,
    /// A mistake costs what its mutant says, and a submission that breaks an essential rule does
    /// not pass.
    Costs = 9,
    /// Handouts are short enough to be read.
    Length = 10,
    /// The tests ask for nothing that the handout leaves open.
    Variants = 11,
    /// The tests reject what the rules make of the reference, if the exercise has a record of it.
    Generated = 12,
    /// Public tests name their section of the handout, and their assertions have messages.
    PublicTests = 13,
}

impl Law {
    /// Its number.
    #[must_use]
    pub fn number(self) -> u8 {
        self as u8
    }

    /// What it demands.
    #[must_use]
    pub fn demand(self) -> &'static str {
        match self {
            Self::Reference => "the reference scores 100",
            Self::Nothing => {
                "the starter and the default-value stub compile and score 0, and the starter has no warnings"
            }
            Self::Mutants => {
                "every mutant applies to the reference, compiles and is killed by each test that it names"
            }
            Self::NoIdleTest => "each hidden test kills a mutant",
            Self::Agreement => "spec, contract, tests and mutants agree",
            Self::Handout => {
                "the handout is complete, its example runs, and no modules depend on each other in \
                 a cycle"
            }
            Self::Errata => "the errata name every difference from the syllabus",
            Self::Repeatable => "repeated runs agree",
            Self::Length => "handouts stay within the limits on word count and line length",
            Self::Costs => "every mistake costs what its mutant says",
            Self::Variants => "correct variants of the reference pass every test",
            Self::Generated => {
                "the tests reject 95% of the generated mutants that break the handout"
            }
            Self::PublicTests => "public tests name their section and say what they expect",
        }
    }
}

/// One breach of a law.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Breach {
    /// The law.
    pub law: Law,
    /// The file, test or mutant that breaks it.
    pub culprit: String,
    /// What is wrong and, where it is not plain, what to do.
    pub message: String,
}

impl Breach {
    /// A breach of `law` by `culprit`.
    pub fn new(law: Law, culprit: impl Into<String>, message: impl Into<String>) -> Self {
        Self {
            law,
            culprit: culprit.into(),
            message: message.into(),
        }
    }
}

/// What `verify` counted and measured in one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Counts {
    /// Hidden tests.
    pub hidden_tests: usize,
    /// Public tests.
    pub public_tests: usize,
    /// Mutants, also those that cannot be tried.
    pub mutants: usize,
    /// Mutants that were tried.
    pub tried: usize,
    /// Mutants that died by every test that they name.
    pub killed: usize,
    /// Mutants that shared one binary.
    pub folded: usize,
    /// Mutants that survive every public test.
    pub unseen_by_public: usize,
    /// How often every hidden test ran on the reference.
    pub rounds: u32,
}

impl Counts {
    /// Adds what another part of the work counted.
    pub fn add(&mut self, other: &Self) {
        self.hidden_tests += other.hidden_tests;
        self.public_tests += other.public_tests;
        self.mutants += other.mutants;
        self.tried += other.tried;
        self.killed += other.killed;
        self.folded += other.folded;
        self.unseen_by_public += other.unseen_by_public;
        self.rounds += other.rounds;
    }
}

/// What `verify` found in one exercise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExerciseReport {
    /// The exercise.
    pub exercise: String,
    /// Its breaches, by law.
    pub breaches: Vec<Breach>,
    /// What was counted.
    pub counts: Counts,
    /// The work it took, summed over threads.
    pub work: Duration,
    /// A failure of the machine or the grader, which says nothing about the exercise.
    pub fault: Option<String>,
}

impl ExerciseReport {
    /// A report in which nothing was found yet.
    #[must_use]
    pub fn new(exercise: &str) -> Self {
        Self {
            exercise: exercise.to_owned(),
            breaches: Vec::new(),
            counts: Counts::default(),
            work: Duration::ZERO,
            fault: None,
        }
    }

    /// Tells every path below `root` as it is seen from there.
    pub fn tell_from(&mut self, root: &std::path::Path) {
        let prefix = format!("{}/", root.display());
        for breach in &mut self.breaches {
            breach.culprit = breach.culprit.replace(&prefix, "");
            breach.message = breach.message.replace(&prefix, "");
        }
    }

    /// Notes a breach of `law` by `culprit`.
    pub fn breach(&mut self, law: Law, culprit: &str, message: impl Into<String>) {
        self.breaches.push(Breach::new(law, culprit, message));
    }
}

/// What `verify` found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Report {
    /// By exercise, in course order.
    pub exercises: Vec<ExerciseReport>,
    /// Breaches that belong to no exercise, such as a schema that is out of date.
    pub course: Vec<Breach>,
    /// How long it took.
    pub elapsed: Duration,
}

impl Report {
    /// 0 if every law holds, 1 if one is broken, 3 if the machine kept a law from being checked.
    #[must_use]
    pub fn exit_code(&self) -> u8 {
        let has_fault = self.exercises.iter().any(|it| it.fault.is_some());
        let has_breach = self.exercises.iter().any(|it| !it.breaches.is_empty());
        if has_fault {
            return 3;
        }
        u8::from(has_breach || !self.course.is_empty())
    }
}
