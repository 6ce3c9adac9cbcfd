//! Shortens what the student's code has printed or panicked with, so that a report stays readable.

/// The maximum number of characters that are shown of one line.
const MAX_LINE_CHARS: usize = 500;
/// Long lines use up a limit sooner: an excerpt of `n` lines has at most `n` times this many
/// characters.
const MAX_AVERAGE_CHARS: usize = 150;

/// Returns the line, with a note in place of its middle if it is too long.
pub fn line(text: &str) -> String {
    let characters: Vec<_> = text.chars().collect();
    if characters.len() <= MAX_LINE_CHARS {
        return text.to_owned();
    }
    // The note needs room too, so that a line which was shortened is not shortened again.
    let start = MAX_LINE_CHARS / 2;
    let end = characters.len() - MAX_LINE_CHARS / 4;
    format!(
        "{} … (cut: {} characters) … {}",
        String::from_iter(&characters[..start]),
        end - start,
        String::from_iter(&characters[end..])
    )
}

/// Returns at most `max_lines` of the last lines, each with its line break, and the number of lines
/// that are left out.
pub fn last_lines(lines: &[String], max_lines: usize) -> (String, usize) {
    let shown = take_fitting(lines.iter().rev().map(String::as_str), max_lines);
    let text = shown.iter().rev().flat_map(|line| [line, "\n"]).collect();
    (text, lines.len() - shown.len())
}

/// Returns at most `max_lines` lines of a message. Its middle is left out, because the beginning
/// says what has happened, and the end often has the expected value or the next step.
pub fn message(text: &str, max_lines: usize) -> String {
    let lines: Vec<_> = text.lines().collect();
    let mut shown = take_fitting(lines.iter().copied(), max_lines);
    if shown.len() < lines.len() {
        shown = take_fitting(lines.iter().copied(), max_lines - max_lines / 3);
        if shown.len() > 1 {
            shown.pop_if(|line| is_heading(line));
        }
        let end = take_fitting(lines[shown.len()..].iter().rev().copied(), max_lines / 3);
        let count = lines.len() - shown.len() - end.len();
        if count > 0 {
            shown.push(format!("… (cut: {count} lines)"));
        }
        shown.extend(end.into_iter().rev());
    }
    shown.join("\n")
}

/// Whether a line introduces those that follow it, so that an excerpt must not end with it.
pub fn is_heading(line: &str) -> bool {
    line.trim_end().ends_with(':')
}

/// Returns the last error in a program's `output`. Like Cargo, our programs begin an error with
/// `error: `.
pub fn last_error(output: &str) -> &str {
    let error = output.rsplit("\nerror: ").next().unwrap_or_default();
    error.trim().trim_start_matches("error: ")
}

/// Takes as many lines as the limits allow, and shortens the long ones.
fn take_fitting<'a>(lines: impl Iterator<Item = &'a str>, max_lines: usize) -> Vec<String> {
    let mut room = max_lines.saturating_mul(MAX_AVERAGE_CHARS);
    let fitting = lines.take(max_lines).map(line).map_while(|line| {
        room = room.checked_sub(line.chars().count())?;
        Some(line)
    });
    fitting.collect()
}

#[cfg(test)]
mod tests {
    use super::{last_lines, line, message};

    #[test]
    fn a_long_line_keeps_both_ends() {
        let start = "é".repeat(250);
        let end = "ü".repeat(125);
        let shown = line(&format!("{start}{}{end}", "x".repeat(1_000)));
        assert_eq!(shown, format!("{start} … (cut: 1000 characters) … {end}"));
        assert_eq!(line(&shown), shown);
    }

    #[test]
    fn a_long_message_loses_its_middle() {
        assert_eq!(message("a\nb\nc", 3), "a\nb\nc");
        assert_eq!(message("a\nb\nc\nd\ne", 3), "a\nb\n… (cut: 2 lines)\ne");
        assert_eq!(message("a\nb:\nc\nd\ne", 3), "a\n… (cut: 3 lines)\ne");
    }

    #[test]
    fn fewer_lines_are_shown_if_they_are_long() {
        let lines = vec!["x".repeat(300); 100];
        assert_eq!(last_lines(&lines, 20).1, 90);
    }
}
