//! `splitbrain simulate-class`.

use classroom::simulation::{self, Plan};
use commands::Program;
use commands::cli::{Platform, SimulateArgs};
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;

pub fn run(arguments: &SimulateArgs, program: &dyn Program) -> Result<u8, Failure> {
    let session = Session::open(program)?;
    let plan = Plan {
        students: arguments.students.try_into().map_err(Failure::usage)?,
        seed: arguments.seed,
        platform: match arguments.platform {
            Platform::Moodle => simulation::Platform::Moodle,
            Platform::Canvas => simulation::Platform::Canvas,
        },
        exercises: arguments.exercises.clone(),
        zip: arguments.zip,
    };
    let summary = simulation::write(session.course(), &plan, &arguments.to)
        .map_err(|fault| crate::class::usage_or_setup(fault.is_usage(), fault))?;
    output::print(&format!("{summary}\n"))?;
    Ok(SUCCESS)
}
