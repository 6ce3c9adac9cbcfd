//! `cargo xtask hunt`.

use std::hash::{BuildHasher, RandomState};

use commands::args::HuntArgs;
use commands::exit::Failure;
use commands::session::Session;
use commands::{output, play};

pub fn run(arguments: &HuntArgs, session: Session) -> Result<u8, Failure> {
    let exercise = session.playable(&arguments.exercise)?;
    let hunts = builds::hunt::load(&exercise).map_err(Failure::setup)?;
    let name = &exercise.name;
    let count = hunts.len();
    let number = arguments
        .number
        .unwrap_or_else(|| 1 + RandomState::new().hash_one(()) as usize % count.max(1));
    let hunt = hunts.get(number.wrapping_sub(1)).ok_or_else(|| {
        Failure::usage(format!(
            "{name} has no hunt {number}; expected a number from 1 to {count}"
        ))
    })?;
    output::print(&format!(
        "Hunt {number} of {count}. To play it again: {} hunt {name} {number}\n",
        sandbox::tools::command()
    ))?;
    let built = session.with_progress(None, |options| {
        options.report_step(name, "building the cluster");
        hunt.build(session.course(), &exercise)
    });
    let status = built
        .map_err(Failure::setup)?
        .current_dir(&arguments.folder)
        .status();
    status
        .map(play::exit_code)
        .map_err(|error| Failure::setup(format!("the game cannot be started: {error}")))
}
