//! `splitbrain simulate-class`, which invents a class for trying out the grader.

use commands::args::{Platform, SimulateArgs};
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use simulated_class::Plan;

pub fn run(arguments: &SimulateArgs, session: Session) -> Result<u8, Failure> {
    let plan = Plan {
        students: arguments.students.try_into().map_err(Failure::usage)?,
        seed: arguments.seed,
        platform: match arguments.platform {
            Platform::Moodle => simulated_class::Platform::Moodle,
            Platform::Canvas => simulated_class::Platform::Canvas,
        },
        exercises: arguments.exercises.clone(),
        zip: arguments.zip,
    };
    let summary = simulated_class::write(session.course(), &plan, &arguments.to)?;
    output::print(&format!("{summary}\n"))?;
    Ok(SUCCESS)
}
