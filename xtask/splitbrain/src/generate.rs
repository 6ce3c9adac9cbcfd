//! `cargo xtask generate`.

use commands::args::GenerateArgs;
use commands::exit::{FINDINGS, Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use generate::generated;

pub fn run(arguments: &GenerateArgs, session: Session) -> Result<u8, Failure> {
    if arguments.check {
        let stale = generated::out_of_date(session.course());
        for path in &stale {
            output::print(&format!(
                "{path} is out of date; run `cargo xtask generate`\n"
            ))?;
        }
        return Ok(if stale.is_empty() { SUCCESS } else { FINDINGS });
    }
    if let Some(name) = &arguments.contract {
        let path = generated::write_contract(session.checkout()?, name).map_err(Failure::setup)?;
        output::print(&format!(
            "wrote {path} from the reference; review it, since submissions are checked against it\n"
        ))?;
    }
    let written = generated::write(session.checkout()?).map_err(Failure::setup)?;
    for path in &written {
        output::print(&format!("wrote {path}\n"))?;
    }
    if written.is_empty() {
        output::print("everything is up to date\n")?;
    }
    Ok(SUCCESS)
}
