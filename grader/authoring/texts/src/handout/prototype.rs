//! Checks that the prototype in section 1 is an exact copy of the contract.

use starter::handout::{Block, Handout, HandoutBreach};

/// Reports the first line that differs, ignoring trailing white space.
pub(super) fn check(handout: &Handout, contract_text: &str) -> Option<HandoutBreach> {
    let section = handout.section(1);
    if section.is_empty() {
        return None; // The missing section has already been reported.
    }
    let under_prototype = section
        .iter()
        .filter(|passage| passage.has_heading(|heading| heading.text.contains("Prototype")));
    let Some(block) = under_prototype
        .flat_map(|passage| &passage.blocks)
        .find(|it| it.is_rust())
    else {
        return Some(HandoutBreach::missing(
            "section 1 shows no prototype",
            "put the contract's text into a ```rust,ignore block under a heading `Prototype`",
        ));
    };
    difference(block, contract_text)
}

fn difference(block: &Block, contract_text: &str) -> Option<HandoutBreach> {
    let mut shown = block.code.trim_end().lines().map(str::trim_end);
    let mut wanted = contract_text.trim_end().lines().map(str::trim_end);
    let mut line = block.code_line;
    let remedy = "copy the contract file's text into the block, or fix the contract";
    loop {
        let message = match (shown.next(), wanted.next()) {
            (None, None) => return None,
            (Some(shown), Some(wanted)) if shown == wanted => {
                line += 1;
                continue;
            }
            (Some(shown), Some(wanted)) => {
                format!("the prototype says `{shown}` where the contract says `{wanted}`")
            }
            (Some(shown), None) => {
                format!("the prototype continues with `{shown}`, but the contract has ended")
            }
            (None, Some(wanted)) => {
                format!("the prototype ends, but the contract continues with `{wanted}`")
            }
        };
        return Some(HandoutBreach::at(line, message, remedy));
    }
}
