//! `cargo xtask hunt`.

use std::hash::{BuildHasher, RandomState};
use std::path::Path;

use crate::exit::Failure;
use crate::program::Program;
use crate::session::Session;
use crate::{output, play};

pub fn run(
    exercise: &str,
    number: Option<usize>,
    folder: &Path,
    program: &dyn Program,
) -> Result<u8, Failure> {
    let session = Session::open(program)?;
    let exercise = session.playable(exercise)?;
    let hunts = authoring::hunt::all(&exercise);
    let (name, count) = (&exercise.name, hunts.len());
    let number =
        number.unwrap_or_else(|| 1 + RandomState::new().hash_one(()) as usize % count.max(1));
    let hunt = hunts.get(number.wrapping_sub(1)).ok_or_else(|| {
        Failure::usage(format!(
            "{name} has no hunt {number}; expected a number from 1 to {count}"
        ))
    })?;
    output::print(&format!(
        "Hunt {number} of {count}. To play it again: {} hunt {name} {number}\n",
        program.name()
    ))?;
    let built = session.with_progress(None, |options| {
        options.report_step(name, "building the cluster");
        hunt.build(session.course(), &exercise)
    });
    let status = built.map_err(Failure::setup)?.current_dir(folder).status();
    status
        .map(play::exit_code)
        .map_err(|error| Failure::setup(format!("the game cannot be started: {error}")))
}
