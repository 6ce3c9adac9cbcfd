//! `grade --class --retest`, which tests some students again although their results are stored.

use commands::args::ClassArgs;
use commands::exit::Failure;
use gradebook::{Directory, Gradebook, StudentKey};

/// Keeps the run from reusing the results of the students that `--retest` names.
pub fn prepare(arguments: &ClassArgs, gradebook: &mut Gradebook) -> Result<(), Failure> {
    for id in &arguments.retest {
        let student = find(id, gradebook)?;
        gradebook
            .distrust_results_of(student)
            .map_err(Failure::setup)?;
    }
    Ok(())
}

/// Fails unless all students that `--retest` names are among the `submitters`.
pub fn check(
    arguments: &ClassArgs,
    submitters: &[StudentKey],
    gradebook: &Gradebook,
) -> Result<(), Failure> {
    for id in &arguments.retest {
        let student = find(id, gradebook)?;
        if !submitters.contains(&student) {
            return Err(Failure::usage(format!(
                "--retest: `{id}` has no submission in this run; grade the download that contains it"
            )));
        }
    }
    Ok(())
}

fn find(id: &str, gradebook: &Gradebook) -> Result<StudentKey, Failure> {
    let known = gradebook.students().map_err(Failure::setup)?;
    Directory::new(&known)
        .find(id)
        .map(|student| student.key)
        .map_err(|error| Failure::usage(format!("--retest: {error}")))
}
