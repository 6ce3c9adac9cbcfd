//! Reads the lines of a script or a story, whichever editor saved it, and limits its size.

use std::io::BufRead;

/// The maximum size of a script, a story or a request from the page. `page/link.js` repeats this
/// limit and the next.
pub(crate) const MAX_TEXT_BYTES: usize = 1 << 20;
pub(crate) const MAX_LINES: usize = 10_000;
const MAX_LINE_BYTES: usize = 10_000;

/// Word processors end lines with these. A comment must not hide the commands after it.
const RARE_LINE_ENDS: [char; 5] = ['\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];
/// A byte order mark, and a space of zero width.
const INVISIBLE: [char; 2] = ['\u{feff}', '\u{200b}'];
const ESCAPE: char = '\u{1b}';

/// Calls `on_line` with the number and the trimmed text of each line, as soon as that line has
/// ended. The errors call the input `name`.
pub(crate) fn read(
    name: &str,
    input: impl BufRead,
    mut on_line: impl FnMut(usize, &str) -> Result<(), String>,
) -> Result<(), String> {
    let mut number = 0;
    let mut end_line = |bytes: &[u8]| {
        let text = decode(name, number + 1, bytes)?;
        let text = text.trim_suffix(RARE_LINE_ENDS);
        for line in text.split(RARE_LINE_ENDS) {
            number += 1;
            if number > MAX_LINES {
                return Err(format!(
                    "{name} has more than {MAX_LINES} lines, which is the limit; shorten it"
                ));
            }
            check_length(line)
                .and_then(|()| on_line(number, visible_text(line).trim()))
                .map_err(|error| format!("{name}:{number}: {error}"))?;
        }
        Ok(())
    };

    // Read byte by byte, so that a lone carriage return ends a line without waiting for more input.
    let mut line = Vec::new();
    let mut is_after_return = false;
    for (offset, byte) in input.bytes().enumerate() {
        let byte = byte.map_err(|error| format!("cannot read {name}: {error}"))?;
        if offset == MAX_TEXT_BYTES {
            return Err(format!("{}; shorten it", too_large(name)));
        }
        match byte {
            b'\n' if is_after_return => {}
            b'\n' | b'\r' => end_line(&std::mem::take(&mut line))?,
            _ => line.push(byte),
        }
        is_after_return = byte == b'\r';
    }
    if line.is_empty() {
        return Ok(());
    }
    end_line(&line)
}

pub(crate) fn too_large(name: &str) -> String {
    format!(
        "{name} is larger than {} MiB, which is the limit",
        MAX_TEXT_BYTES >> 20
    )
}

pub(crate) fn check_length(line: &str) -> Result<(), String> {
    if line.len() > MAX_LINE_BYTES {
        return Err(format!(
            "this line has {} bytes, and the limit is {MAX_LINE_BYTES}; shorten it",
            line.len()
        ));
    }
    Ok(())
}

fn decode<'a>(name: &str, number: usize, line: &'a [u8]) -> Result<&'a str, String> {
    // UTF-16 has a zero beside each ASCII letter.
    if line.contains(&0) || matches!(line, [0xff, 0xfe, ..] | [0xfe, 0xff, ..]) {
        return Err(format!(
            "{name} is saved as UTF-16, or is not a text file; save it as UTF-8"
        ));
    }
    str::from_utf8(line)
        .map_err(|_| format!("{name}:{number}: this line is not UTF-8; save the file as UTF-8"))
}

/// Removes invisible characters, and the colour codes in a line that was copied from a terminal.
fn visible_text(line: &str) -> String {
    let mut parts = line.split(ESCAPE);
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let code = part.strip_prefix(['[', '(']).unwrap_or(part);
        let last_letter = code.trim_start_matches(|letter| matches!(letter, '0'..='?'));
        text.extend(last_letter.chars().skip(1));
    }
    text.replace(INVISIBLE, "")
}
