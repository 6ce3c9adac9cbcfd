//! Generates the sources of each kind of submission.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use course::Course;
use source::{Edit, Files};
use verdict::score::{Outcome, Points};

use crate::deck;
use crate::error::SimulationError;
use crate::expected::Answer;
use crate::kind::Kind;
use crate::material::{Material, Mutant};
use crate::mistakes::{Addition, FORBIDDEN, LIBRARY, MISHAPS, UNCOMPILABLE};
use crate::random::Random;
use crate::signature::{sign, signature};
use crate::student::Student;
use crate::submission::{Submission, Wrapping, to_raw_files};
use crate::text;

/// Generates the submissions for one exercise.
pub(crate) struct Generator<'a> {
    course: &'a Course,
    seed: u64,
    package: &'a str,
    material: Material,
    /// The name and a solution of another exercise.
    other: OnceCell<Option<(String, Files)>>,
}

/// A crate's sources and their expected result.
struct Work {
    /// The name of the mutant or mistake, if there is one.
    detail: Option<String>,
    files: Files,
    answer: Answer,
}

impl<'a> Generator<'a> {
    pub(crate) fn open(
        course: &'a Course,
        seed: u64,
        package: &'a str,
    ) -> Result<Self, SimulationError> {
        Ok(Self {
            course,
            seed,
            package,
            material: Material::load(&course.exercise(package)?)?,
            other: OnceCell::new(),
        })
    }

    fn other_exercise(&self) -> Option<Work> {
        let other = || pick_other_exercise(self.course, self.seed, self.package);
        let (name, files) = self.other.get_or_init(other).as_ref()?;
        Some(Work {
            detail: Some(name.clone()),
            files: files.clone(),
            answer: Answer::stops_at(Outcome::Unusable, &[name]),
        })
    }

    /// Returns the assignment's title on the platform.
    pub(crate) fn title(&self) -> String {
        let spec = &self.material.spec;
        let title = spec.title.split(':').next().unwrap_or_default();
        format!("{} {title}", spec.id)
    }

    /// Generates the submission of the student at `index`.
    pub(crate) fn submission(&self, index: usize, student: &Student) -> Submission {
        let (kind, turn) = deck::card(self.seed, self.package, index);
        let signature = signature(student, &mut self.random("signature", index));
        self.make(kind, turn, index, &signature)
    }

    /// Generates the submission that two students share. It has real code and no author's name.
    pub(crate) fn copied(&self, index: usize) -> Submission {
        let (kind, turn) = match deck::card(self.seed, self.package, index) {
            card @ (Kind::Reference | Kind::Mutant | Kind::Unfinished, _) => card,
            (_, turn) => (Kind::Mutant, turn),
        };
        let mut submission = self.make(kind, turn, index, "// Last version, works on my machine.");
        // Both copies must be identical.
        submission.may_be_untidy = false;
        submission
    }

    fn random(&self, about: &str, index: usize) -> Random {
        Random::new(self.seed, &[about, self.package, &index.to_string()])
    }

    fn make(&self, kind: Kind, turn: usize, index: usize, signature: &str) -> Submission {
        let random = &mut self.random("work", index);
        // Fall back to the reference if this kind is unavailable, for example for lack of mutants.
        let (kind, mut work) = match self.work(kind, turn, random) {
            Some(work) => (kind, work),
            None => (Kind::Reference, self.reference()),
        };
        sign(&mut work.files, signature, kind == Kind::Mishap, random);
        let mut submission = Submission {
            kind,
            detail: work.detail,
            package: self.package.to_owned(),
            files: to_raw_files(&work.files),
            manifest: manifest(self.package, &self.material.spec.dependencies),
            may_be_untidy: kind != Kind::Mishap,
            wrapping: Wrapping::Any,
            answer: work.answer,
        };

        if kind == Kind::OtherExercise
            && let Some(other) = &submission.detail
        {
            submission.package.clone_from(other);
            submission.manifest = manifest(other, &[]);
            submission.wrapping = Wrapping::Named;
        }
        if kind == Kind::Mishap {
            let mishap = in_turn(MISHAPS, turn);
            submission.detail = Some(mishap.name().to_owned());
            (submission.wrapping, submission.answer) = mishap.apply(&mut submission.files, random);
        }
        submission
    }

    fn work(&self, kind: Kind, turn: usize, random: &mut Random) -> Option<Work> {
        match kind {
            Kind::Nothing => Some(Work {
                detail: None,
                files: Files::new(),
                answer: Answer::NothingHandedIn,
            }),
            Kind::Reference | Kind::Mishap => Some(self.reference()),
            Kind::Mutant => self.random_mutant(|mutant| !mutant.hangs, random),
            Kind::EndlessLoop => self
                .random_mutant(|mutant| mutant.hangs, random)
                .or_else(|| self.hanging(random)),
            Kind::Unfinished => self.unfinished(random),
            Kind::Starter => self.material.starter().map(|files| Work {
                detail: None,
                files: files.clone(),
                answer: self.at_most(Points::ZERO),
            }),
            Kind::DoesNotCompile => {
                Some(self.with_addition(in_turn(UNCOMPILABLE, turn), Outcome::DoesNotCompile))
            }
            Kind::Forbidden => Some(self.with_addition(in_turn(FORBIDDEN, turn), Outcome::Refused)),
            Kind::LacksFunction => self.without_method(random),
            Kind::OtherExercise => self.other_exercise(),
        }
    }

    fn reference(&self) -> Work {
        Work {
            detail: None,
            files: self.material.reference.clone(),
            answer: Answer::full(),
        }
    }

    fn at_most(&self, points: Points) -> Answer {
        Answer::at_most(points, self.material.spec.passing_score)
    }

    fn random_mutant(&self, is_wanted: fn(&&Mutant) -> bool, random: &mut Random) -> Option<Work> {
        let mutants: Vec<&Mutant> = self.material.mutants.iter().filter(is_wanted).collect();
        if mutants.is_empty() {
            return None;
        }
        let mutant = random.one_of(&mutants);
        Some(Work {
            detail: Some(mutant.name.clone()),
            files: self.material.mutated(mutant),
            answer: self.at_most(self.material.max_points(&mutant.fails)),
        })
    }

    /// Replaces up to half of the tested functions with `todo!()`.
    fn unfinished(&self, random: &mut Random) -> Option<Work> {
        let mut indices: Vec<usize> = (0..self.material.tested.len()).collect();
        random.shuffle(&mut indices);
        indices.truncate(1 + random.below(indices.len().div_ceil(2).max(1)));
        indices.sort_unstable();
        self.with_bodies(&indices, "todo!()")
    }

    /// Makes one function loop forever. It picks a rarely called one, because each test that calls
    /// it runs until its timeout.
    fn hanging(&self, random: &mut Random) -> Option<Work> {
        let tested = &self.material.tested;
        let mut indices: Vec<usize> = (0..tested.len()).collect();
        indices.sort_by_cached_key(|index| self.material.mentions(&tested[*index].0));
        indices.truncate(indices.len().div_ceil(4));
        if indices.is_empty() {
            return None;
        }
        self.with_bodies(&[*random.one_of(&indices)], "loop {}")
    }

    /// Replaces the bodies of the tested functions at these indices with `body`.
    fn with_bodies(&self, indices: &[usize], body: &str) -> Option<Work> {
        if indices.is_empty() {
            return None;
        }
        let chosen = indices.iter().map(|index| &self.material.tested[*index]);
        let mut names = Vec::new();
        let mut fails = BTreeSet::new();
        let mut edits = Vec::new();
        for (function, tests) in chosen {
            let indent = if function.owner.is_some() { "    " } else { "" };
            let text = format!("{{\n{indent}    {body}\n{indent}}}");
            edits.push((function, Edit::replace(function.body.clone(), text)));
            names.push(function.path());
            fails.extend(tests.iter().cloned());
        }
        Some(Work {
            detail: Some(names.join(", ")),
            files: self.material.edited(edits),
            answer: self.at_most(self.material.max_points(&fails)),
        })
    }

    /// Removes a method that the contract requires.
    fn without_method(&self, random: &mut Random) -> Option<Work> {
        let promised = &self.material.promised;
        if promised.is_empty() {
            return None;
        }
        let function = random.one_of(promised);
        let edit = Edit::replace(function.whole.clone(), "");
        Some(Work {
            detail: Some(function.path()),
            files: self.material.edited(vec![(function, edit)]),
            answer: Answer::stops_at(Outcome::ContractBroken, &[&function.name]),
        })
    }

    fn with_addition(&self, addition: &Addition, outcome: Outcome) -> Work {
        let mut work = self.reference();
        if let Some(library) = work.files.get_mut(LIBRARY) {
            library.push('\n');
            library.push_str(addition.code);
        }
        work.detail = Some(addition.name.to_owned());
        work.answer = Answer::stops_at(outcome, addition.named);
        work
    }
}

fn in_turn<T>(choices: &[T], turn: usize) -> &T {
    &choices[turn % choices.len()]
}

fn manifest(package: &str, dependencies: &[String]) -> String {
    let dependencies: String = dependencies
        .iter()
        .map(|name| format!("{name}.workspace = true\n"))
        .collect();
    format!(
        "[package]\nname = \"{package}\"\nversion = \"0.1.0\"\nedition = \"2024\"\n\n\
         [dependencies]\n{dependencies}"
    )
}

/// Picks another exercise, and returns its name and its solution, or a stub if the solution cannot
/// be read.
fn pick_other_exercise(course: &Course, seed: u64, package: &str) -> Option<(String, Files)> {
    let written = course.written();
    let planned = course.entries().iter().map(|entry| entry.package.as_str());
    let mut others: Vec<&str> = planned.filter(|name| *name != package).collect();
    if others.iter().any(|name| written.contains(name)) {
        others.retain(|name| written.contains(name));
    }
    if others.is_empty() {
        return None;
    }
    let name = *Random::new(seed, &["another exercise", package]).one_of(&others);
    let reference = course
        .exercise(name)
        .and_then(|exercise| exercise.reference());
    let files = match reference {
        Ok(reference) => text::tidy_all(&reference.without_tests().texts()),
        Err(_) => {
            let text = format!("//! My {name}.\n\n/// To begin with.\npub fn begin() {{}}\n");
            Files::from([(LIBRARY.to_owned(), text)])
        }
    };
    Some((name.to_owned(), files))
}
