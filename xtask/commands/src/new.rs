//! `cargo xtask new`.

use authoring::{generated, scaffold};

use crate::cli::NewArgs;
use crate::exit::{Failure, SUCCESS};
use crate::output;
use crate::program::Program;
use crate::session::Session;

pub fn run(arguments: &NewArgs, program: &dyn Program) -> Result<u8, Failure> {
    let session = Session::open(program)?;
    let created = scaffold::new(session.checkout()?, &arguments.name)
        .map_err(|fault| Failure::usage_if(fault.is_usage(), fault))?;
    for path in &created.files {
        output::print(&format!("wrote {}\n", path.display()))?;
    }
    // Reopen the course, which now has the new exercise, to fill in the generated parts of the
    // handout and the README's table.
    let course = Session::open(program)?;
    match generated::write(course.course()) {
        Ok(paths) => {
            for path in paths {
                output::print(&format!("filled in {path}\n"))?;
            }
        }
        Err(fault) => output::print(&format!("{fault}\n"))?,
    }
    output::print(&format!(
        "next, run `cargo test -p {name}`, and then `cargo xtask verify {name}` to see what is \
         left to fill in\n",
        name = arguments.name
    ))?;
    Ok(SUCCESS)
}
