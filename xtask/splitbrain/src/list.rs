//! `cargo xtask list`.

use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;

pub fn run(session: Session) -> Result<u8, Failure> {
    output::print(&session.course().listing())?;
    Ok(SUCCESS)
}
