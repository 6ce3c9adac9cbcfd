//! `cargo xtask new`.

use commands::args::NewArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::{Session, find_checkout};
use generate::generated;
use generate::scaffold;

pub fn run(arguments: &NewArgs, session: Session) -> Result<u8, Failure> {
    let created = scaffold::new(session.checkout()?, &arguments.name)?;
    for path in &created.files {
        output::print(&format!("wrote {}\n", path.display()))?;
    }
    // Reopen the course, which now has the new exercise, to fill in the generated parts of the
    // handout and the README's table.
    let reopened = find_checkout(session.course().root())?;
    match generated::write(&reopened) {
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
