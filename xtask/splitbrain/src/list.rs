//! `cargo xtask list`.

use crate::exit::{Failure, SUCCESS};
use crate::host::Host;
use crate::output;
use crate::session::Session;

pub(crate) fn run(host: &dyn Host) -> Result<u8, Failure> {
    output::print(&Session::new(host)?.course().listing())?;
    Ok(SUCCESS)
}
