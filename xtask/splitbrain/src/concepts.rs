//! `cargo xtask concepts`.

use texts::concepts;

use crate::args::ConceptsArgs;
use crate::exit::{Failure, SUCCESS};
use crate::host::Host;
use crate::output;
use crate::session::Session;

pub(crate) fn run(arguments: &ConceptsArgs, host: &dyn Host) -> Result<u8, Failure> {
    let session = Session::new(host)?;
    let table = concepts::overview(session.course(), &arguments.exercises)
        .map_err(|error| session.failure(&error))?;
    output::print(&table)?;
    Ok(SUCCESS)
}
