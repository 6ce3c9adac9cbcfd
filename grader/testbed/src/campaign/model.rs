//! Reads from a handout which faults a solution must survive.

use crate::faults::category::Fault;

const HEADING: &str = "**Faults to survive.**";

/// Parses the list after [`HEADING`]. Each item begins with the names of faults, in italics.
pub(super) fn parse_faults(handout: &str) -> Result<Vec<Fault>, String> {
    let Some((_, rest)) = handout.split_once(HEADING) else {
        return Err(format!(
            "the handout has no paragraph that begins with `{HEADING}`; add one, and list the \
             faults below it"
        ));
    };

    let list = rest
        .lines()
        .skip_while(|line| !line.starts_with(['-', '#']))
        .take_while(|line| line.starts_with(['-', ' ']));

    let mut faults = Vec::new();
    for item in list.filter_map(|line| line.strip_prefix("- ")) {
        let names = item.split(':').next().unwrap_or(item);
        for name in names.split(',') {
            faults.push(parse_name(name.trim().trim_matches('*'))?);
        }
    }
    if faults.is_empty() {
        return Err(format!(
            "no list follows `{HEADING}` in the handout; add items such as `- *Loss*: any \
             message may be lost.`"
        ));
    }
    Ok(faults)
}

fn parse_name(name: &str) -> Result<Fault, String> {
    let known = Fault::ALL
        .iter()
        .find(|(_, known)| known.eq_ignore_ascii_case(name));
    known.map(|(fault, _)| *fault).ok_or_else(|| {
        let names = Fault::ALL.map(|(_, name)| name).join(", ");
        format!("the handout lists the unknown fault `{name}`; use one of these: {names}")
    })
}
