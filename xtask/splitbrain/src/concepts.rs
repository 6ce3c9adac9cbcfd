//! `cargo xtask concepts`.

use commands::args::ConceptsArgs;
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use texts::concepts;

pub fn run(arguments: &ConceptsArgs, session: Session) -> Result<u8, Failure> {
    let table = concepts::overview(session.course(), &arguments.exercises)?;
    output::print(&table)?;
    Ok(SUCCESS)
}
