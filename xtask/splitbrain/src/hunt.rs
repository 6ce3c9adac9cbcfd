//! `cargo xtask hunt`.

use std::hash::{BuildHasher, RandomState};

use crate::args::HuntArgs;
use crate::exit::Failure;
use crate::host::Host;
use crate::session::Session;
use crate::{output, play};

pub(crate) fn run(arguments: &HuntArgs, host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?;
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
        host.name()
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
