//! `cargo xtask new`.

use generate::generated;
use generate::scaffold;

use crate::args::NewArgs;
use crate::exit::{Failure, SUCCESS};
use crate::host::Host;
use crate::output;
use crate::session::Session;

pub(crate) fn run(arguments: &NewArgs, host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?;
    let created = scaffold::new(session.checkout()?, &arguments.name)
        .map_err(|error| Failure::usage_if(error.is_usage(), error))?;
    for path in &created.files {
        output::print(&format!("wrote {}\n", path.display()))?;
    }
    // Reopen the course, which now has the new exercise, to fill in the generated parts of the
    // handout and the README's table.
    let reopened = Session::new(host)?;
    match generated::write(reopened.course()) {
        Ok(paths) => {
            for path in paths {
                output::print(&format!("filled in {path}\n"))?;
            }
        }
        Err(error) => output::print(&format!("{error}\n"))?,
    }
    output::print(&format!(
        "next, run `cargo test -p {name}`, and then `cargo xtask verify {name}` to see what is \
         left to fill in\n",
        name = arguments.name
    ))?;
    Ok(SUCCESS)
}
