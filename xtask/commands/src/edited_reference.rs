//! Refuses to work from a reference solution that does not pass `verify`. Many hidden tests compare
//! the graded code with the reference, so a bug in it fails correct code and hides the same bug in
//! a submission.

use std::io;
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};

use course::Course;
use sandbox::tools::command;
use verdict::verified::Reference;

use crate::exit::{FINDINGS, Failure};
use crate::session::named_or_all;

/// Whether this program has the command `verify`.
pub(crate) static HAS_VERIFY: AtomicBool = AtomicBool::new(false);

/// Fails unless the references of the `exercises`, and of those that they build on, pass `verify`.
/// If none is named, all exercises count.
///
/// This runs `verify` on any reference that has passed it neither at the release nor on this
/// machine, which may take minutes.
pub fn refuse(course: &Course, exercises: &[String]) -> Result<(), Failure> {
    let mut needed = named_or_all(course, exercises);
    if !exercises.is_empty() {
        for name in needed.clone() {
            needed.extend(course.exercises_used_by(name).map_err(Failure::setup)?);
        }
    }
    // In this order, a bug is not blamed on an exercise that only builds on it.
    let in_course_order = course.written().into_iter();
    for name in in_course_order.filter(|name| needed.contains(name)) {
        let reference = Reference::read(course, name).map_err(Failure::setup)?;
        if !reference.is_verified(course) {
            verify(course, &reference)?;
        }
    }
    Ok(())
}

fn verify(course: &Course, reference: &Reference) -> Result<(), Failure> {
    let name = reference.exercise();
    let cannot_verify = |reason: &dyn std::fmt::Display| {
        Failure::setup(format!(
            "the reference solution of `{name}` has changed since the release, and could not be \
             verified: {reason}\nNothing was graded or written. Try again once `{} verify {name}` \
             passes.",
            command()
        ))
    };
    let _lock = reference.lock(course).map_err(|it| cannot_verify(&it))?;
    if reference.is_verified(course) {
        return Ok(());
    }

    anstream::eprintln!(
        "note: the reference solution of `{name}` has changed since the release, so it must pass \
         `verify` once, which may take minutes"
    );
    let output = run_verify(course, name).map_err(|it| cannot_verify(&it))?;
    if reference.is_verified(course) {
        return Ok(());
    }
    anstream::eprint!("{}", String::from_utf8_lossy(&output.stdout));
    if output.status.code() != Some(FINDINGS.into()) {
        return Err(cannot_verify(&format!(
            "`verify` ended with {}",
            output.status
        )));
    }
    Err(Failure::setup(format!(
        "the reference solution of `{name}` was edited, and does not pass `verify`.\nTests compare \
         the graded code with the reference, so any points could be wrong. Nothing was graded or \
         written.\n{}",
        advice(course, name)
    )))
}

/// Runs `verify` in a process of its own, which sees the course without an instructor's overlay,
/// spec or choice of version.
fn run_verify(course: &Course, name: &str) -> io::Result<Output> {
    let mut program;
    if HAS_VERIFY.load(Ordering::Relaxed) {
        program = Command::new(std::env::current_exe()?);
    } else {
        program = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        program.arg("xtask").current_dir(course.root());
    }
    program.args(["verify", name, "--variants", "0"]);
    program.stderr(Stdio::inherit()).output()
}

fn advice(course: &Course, name: &str) -> String {
    if !course.is_checkout() {
        return "This program was built from the edited course. Correct or undo the edit, and \
                build the program again."
            .to_owned();
    }
    format!(
        "In {root}, undo the edit to crates/{name}/src. If you have not committed it, run:
    git stash push crates/{name}/src
If it is your own solution, copy it first, and then grade the copy:
    cp -R crates/{name}/src ../my-{name}
    git stash push crates/{name}/src
    {command} grade {name} --submission ../my-{name}
If you mean to change the course, run `{command} verify {name} --update`, and fix what
`{command} verify {name}` still reports.",
        root = course.root().display(),
        command = command()
    )
}
