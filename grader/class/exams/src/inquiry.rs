//! Finds the questions about each student's own code, several submissions at a time.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;

use course::{Course, Exercise};
use exam_questions::own_code::{CodeQuestion, NoQuestions, QUESTIONS, Questioner};
use processes::parallel;
use source::Files;
use source::deep_stack::STACK_BYTES;
use verdict::cache::Cache;
use verdict::grade::{Options, digest_of};

use crate::own_code::OwnQuestions;
use crate::printed::{Printed, main_id};
use crate::{Exam, deal, pages};

/// How the questions are found.
pub struct Inquiry<'a> {
    pub course: &'a Course,
    pub exercise: &'a Exercise,
    pub seed: &'a str,
    /// The profile must confine students' code.
    pub options: &'a Options,
    /// The folder that keeps each student's questions until the exam is written.
    pub unfinished: &'a Path,
    /// Receives the number of students who have their questions, and the number who need some.
    pub show: &'a (dyn Fn(usize, usize) + Sync),
}

/// The students who submitted the same code and still need questions.
struct Task<'a> {
    files: &'a Files,
    students: Vec<usize>,
}

impl Exam {
    /// Finds questions for each student, unless the `printed` exam has some about the same code.
    ///
    /// Fails if the machine or the course does. The questions that were found until then are kept.
    pub fn inquire(&mut self, printed: &Printed, inquiry: &Inquiry<'_>) -> Result<(), String> {
        let cache = Cache::new(inquiry.unfinished, "questions");
        let file_of = |student: usize| deal::hash(main_id(&self.students[student])).to_string();
        let version = inquiry.exercise.version_folder();
        let fingerprint = |digest: &str| format!("{} {} {digest}", inquiry.seed, version.display());

        // Group the students by their code, and leave out those who have their questions.
        let mut found: BTreeMap<usize, OwnQuestions> = BTreeMap::new();
        let mut tasks: BTreeMap<String, Task<'_>> = BTreeMap::new();
        let entries = printed.entries_of(&self.students);
        for (student, submission) in self.submissions.iter().enumerate() {
            let digest = submission.as_ref().map(digest_of).unwrap_or_default();
            let asked = entries[student].and_then(|entry| printed.entries[entry].asked.as_ref());
            // A later download need not have the code that a student was asked about.
            if asked.is_some_and(|asked| asked.digest == digest || submission.is_err()) {
                continue;
            }
            let kept = cache.get(&file_of(student), &fingerprint(&digest));
            match (submission, kept) {
                (Err(reason), _) => {
                    found.insert(student, OwnQuestions::none("", reason));
                }
                (Ok(_), Some(kept)) => {
                    found.insert(student, kept);
                }
                (Ok(files), None) => {
                    let students = Vec::new();
                    let task = tasks.entry(digest).or_insert(Task { files, students });
                    task.students.push(student);
                }
            }
        }
        let earlier = printed.entries.iter().filter_map(|it| it.asked.clone());
        let earlier = earlier.chain(found.values().map(OwnQuestions::asked));
        let earlier = earlier.map(|it| it.changes).filter(|it| !it.is_empty());
        let class = Mutex::new(earlier.collect());

        let of = tasks.values().map(|task| task.students.len()).sum();
        let searched = Mutex::new(BTreeMap::new());
        let keep = |student: usize, own: OwnQuestions| {
            // If this fails, an interrupted run only has to search again.
            let _ = cache.put(&file_of(student), &fingerprint(&own.digest), &own);
            let mut searched = searched.lock().expect("no thread panics with the lock");
            searched.insert(student, own);
            (inquiry.show)(searched.len(), of);
        };
        let threads = inquiry.options.jobs.min(tasks.len());
        let options = Options {
            jobs: inquiry.options.jobs / threads.max(1),
            ..inquiry.options.clone()
        };
        let worker = || {
            Questioner::new(inquiry.course, inquiry.exercise, &options).map_err(|it| it.to_string())
        };
        let ask = |questioner: &Questioner, digest: &str, mut task: Task<'_>| {
            task.students
                .sort_by_key(|student| main_id(&self.students[*student]));
            let seed = format!("{} {digest}", inquiry.seed);
            let deliver = |student: &usize, questions| keep(*student, proven(digest, questions));
            match questioner.ask(task.files, &seed, &task.students, &class, deliver) {
                Ok(()) => {}
                Err(NoQuestions::Machine(error)) => return Err(error),
                Err(NoQuestions::Unusable(reason)) => {
                    for student in task.students {
                        keep(student, OwnQuestions::none(digest, reason));
                    }
                }
            }
            Ok(())
        };
        if !tasks.is_empty() {
            (inquiry.show)(0, of);
            let results = parallel::run_on_stacks_of(
                STACK_BYTES,
                threads,
                tasks,
                worker,
                |questioner, (digest, task), queue| {
                    let questioner = questioner.as_ref().map_err(String::clone);
                    let result = questioner.and_then(|it| ask(it, &digest, task));
                    result.inspect_err(|_| queue.stop())
                },
            );
            let results = results.map_err(|error| error.to_string())?;
            results.into_iter().collect::<Result<(), _>>()?;
        }

        found.extend(
            searched
                .into_inner()
                .expect("no thread panics with the lock"),
        );
        for (student, own) in &found {
            if let Some(reason) = &own.shortfall {
                self.notes.push(format!(
                    "{} gets {} of {QUESTIONS} questions about their own code: {reason}",
                    pages::label(&self.students[*student]),
                    own.questions.len()
                ));
            }
        }
        self.own_questions = found;
        Ok(())
    }
}

fn proven(digest: &str, questions: Vec<CodeQuestion>) -> OwnQuestions {
    let reason = "too few changes to the code break an important rule and leave the rest working";
    OwnQuestions {
        digest: digest.to_owned(),
        shortfall: (questions.len() < QUESTIONS).then(|| reason.to_owned()),
        questions,
    }
}
